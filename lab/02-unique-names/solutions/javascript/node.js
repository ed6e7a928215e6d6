#!/usr/bin/env node
// A node that hands out order numbers: one of several. Each runs this program, and may be killed and started again.
let name = "";
// [before 2] let count = 0;
let life = 0; // how often a node of this name has started  // [2]
let count = 0; // of the numbers handed out in this life  // [2]

// [before 2] // ---- What is asked of the node: this part is yours.
// ---- What is asked of the node.  // [2]

const handlers = {
  // [before 2] // The first message: who am I, and who are the others? When it has answered, a node is asked for numbers.
  // A killed node has forgotten its count. So the service lin-kv keeps how often the node has started.  // [2]
  init(message) {
    name = message.body.node_id;
    // [before 2] reply(message, { type: "init_ok" });
    // [2] begin
    ask("lin-kv", { type: "read", key: name }, ({ value }) => {
      life = (value || 0) + 1; // no value: there is no such key, this is the first life
      ask("lin-kv", { type: "write", key: name, value: life }, () => reply(message, { type: "init_ok" }));
    });
    // [2] end
  },

  // [before 2] // Somebody wants a number that nobody else has. A text would do as well.
  // Unique among nodes by the name, among lives by their number, within a life by the count.  // [2]
  generate(message) {
    // [before 2] reply(message, { type: "generate_ok", id: ++count });
    reply(message, { type: "generate_ok", id: `${name}-${life}-${++count}` });  // [2]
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
