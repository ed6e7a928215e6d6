#!/usr/bin/env node
// A node that hands out order numbers: one of several. Each runs this program, and may be killed and started again.
let name = "";
let count = 0;

// ---- What is asked of the node: this part is yours.

const handlers = {
  // The first message: who am I, and who are the others? When it has answered, a node is asked for numbers.
  init(message) {
    name = message.body.node_id;
    reply(message, { type: "init_ok" });
  },

  // Somebody wants a number that nobody else has. A text would do as well.
  generate(message) {
    reply(message, { type: "generate_ok", id: ++count });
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
