#!/usr/bin/env node
// A node that keeps a copy of every key: one of several. Any of them may be asked to read and to write.
let name = "";
let others = [];
const values = new Map();

// ---- What is asked of the node: this part is yours.

const handlers = {
  // The first message: who am I, and who are the others?
  init(message) {
    name = message.body.node_id;
    others = message.body.node_ids.filter((node) => node !== name);
    reply(message, { type: "init_ok" });
  },

  // Somebody puts `value` under `key`.
  write(message) {
    values.set(message.body.key, message.body.value);
    reply(message, { type: "write_ok" });
  },

  // What is under `key`? null: nothing was ever written.
  read(message) {
    reply(message, { type: "read_ok", value: values.get(message.body.key) || null });
  },
};

// Calls `then` after that time.
const sleep = (milliseconds, then) => ask("clock", { type: "sleep", ms: milliseconds }, then);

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
