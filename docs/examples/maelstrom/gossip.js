#!/usr/bin/env node
// A node for the workload broadcast with a timer of its own: every 100 ms it tells a random peer all that it knows.
const messages = new Set();

const send = (src, dest, body) => process.stdout.write(JSON.stringify({ src, dest, body }) + "\n");

function gossip(name, peers) {
  const peer = peers[Math.floor(Math.random() * peers.length)];
  if (peer) send(name, peer, { type: "gossip", messages: [...messages] });
}

require("node:readline")
  .createInterface({ input: process.stdin })
  .on("line", (line) => {
    const { src, dest: name, body } = JSON.parse(line);
    if (body.type === "gossip") return body.messages.forEach((message) => messages.add(message));
    if (body.type === "init") {
      const peers = body.node_ids.filter((node) => node !== name);
      setInterval(gossip, 100, name, peers);
    }
    if (body.type === "broadcast") messages.add(body.message);
    const answer = body.type === "read" ? { messages: [...messages] } : {};
    send(name, src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...answer });
  });
