<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <zone id="office" routing="Full">
    <host id="ada" speed="1Gf">
  </zone>
</platform>
