#!/usr/bin/env node
// A node that counts what the tills have sold: one of several. Each is told some of the sales, and shows the sum of all.
let name = "";
let others = [];
let sum = 0;

// ---- What is asked of the node: this part is yours.

const handlers = {
  // The first message: who am I, and who are the others?
  init(message) {
    name = message.body.node_id;
    others = message.body.node_ids.filter((node) => node !== name);
    reply(message, { type: "init_ok" });
  },

  // A till has sold `delta` pieces. If nobody answers, it sends this again, with the same `request_id`.
  add(message) {
    const { delta } = message.body;
    sum += delta;
    // A message may get lost, so that each is sent twice.
    for (const other of [...others, ...others]) send(other, { type: "sold", delta });
    reply(message, { type: "add_ok" });
  },

  // Another node has been told of a sale.
  sold(message) {
    sum += message.body.delta;
  },

  // How much has been sold?
  read(message) {
    reply(message, { type: "read_ok", value: sum });
  },
};

// ---- Lines of JSON: this part is done.

let asked = 0;
const waiting = new Map();

// To a node or a service. Nobody says whether it arrives.
function send(dest, body) {
  process.stdout.write(JSON.stringify({ src: name, dest, body }) + "\n");
}

// The answer to a message.
function reply(message, body) {
  send(message.src, { ...body, in_reply_to: message.body.msg_id });
}

// Sends a question, and calls `then` with the body of the first answer, if one comes.
function ask(dest, body, then) {
  waiting.set(++asked, then);
  send(dest, { ...body, msg_id: asked });
}

// Takes one message after another: an answer goes to who waits for it, any other to the handler of its type.
require("readline")
  .createInterface({ input: process.stdin })
  .on("line", (line) => {
    const message = JSON.parse(line);
    const number = message.body.in_reply_to;
    if (number === undefined) return handlers[message.body.type](message);
    const then = waiting.get(number);
    waiting.delete(number);
    if (then) then(message.body);
  });
