<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <zone id="office" routing="Full">
    <host id="ada" speed="1Gf"/>
    <host id="bob" speed="1Gf"/>
    <link id="cable" bandwidth="125MBps" latency="100us"/>
    <route src="ada" dst="bob"><link_ctn id="cable"/></route>
  </zone>
</platform>
