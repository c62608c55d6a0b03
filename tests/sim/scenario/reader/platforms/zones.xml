<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <zone id="world" routing="Full">
    <zone id="paris" routing="Full">
      <host id="ada" speed="1Gf"/>
      <host id="bob" speed="1Gf"/>
      <link id="paris link" bandwidth="1GBps" latency="250us"/>
      <route src="ada" dst="bob"><link_ctn id="paris link"/></route>
    </zone>
    <cluster id="lyon" prefix="node-" suffix=".lyon" radical="0-2,5" speed="1Gf" bw="125MBps" lat="50us"/>
    <link id="between" bandwidth="125MBps" latency="5ms"/>
    <zoneRoute src="paris" dst="lyon" gw_src="ada" gw_dst="node-lyon_router.lyon">
      <link_ctn id="between"/>
    </zoneRoute>
  </zone>
</platform>
