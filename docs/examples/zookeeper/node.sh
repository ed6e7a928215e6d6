#!/bin/sh
# node.sh NAME IP PORT DATA n1=IP:2888:3888,…: writes ZooKeeper's configuration files, and runs ZooKeeper.
set -eu
name=$1 ip=$2 port=$3 data=$4 servers=$5

echo "${name#n}" >"$data/myid"
cat >"$data/zoo.cfg" <<END
dataDir=$data
clientPortAddress=$ip
clientPort=$port
tickTime=500
initLimit=20
syncLimit=4
maxClientCnxns=0
admin.enableServer=false
$(echo "$servers" | tr , '\n' | sed 's/^n/server./')
END
# ZooKeeper looks up the names of its peers, and would wait 5 s for a name server. This keeps it from asking one.
export RES_OPTIONS=attempts:0
exec java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
  -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar \
  org.apache.zookeeper.server.quorum.QuorumPeerMain "$data/zoo.cfg"
