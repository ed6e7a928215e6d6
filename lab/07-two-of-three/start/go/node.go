// A node that keeps a copy of every key.
package main

import (
	"bufio"
	"encoding/json"
	"os"
)

// One of several that keep the same. Any of them may be asked to read and to write.
type node struct {
	name    string
	others  []string
	values  map[string]any
	asked   int
	waiting map[int]func(body)
}

// ---- What is asked of the node: this part is yours.

// The first message: who am I, and who are the others?
func (n *node) init(m message) {
	n.name = m.Body["node_id"].(string)
	for _, other := range m.Body["node_ids"].([]any) {
		if other != n.name {
			n.others = append(n.others, other.(string))
		}
	}
	n.reply(m, body{"type": "init_ok"})
}

// Somebody puts `value` under `key`.
func (n *node) write(m message) {
	n.values[m.Body["key"].(string)] = m.Body["value"]
	n.reply(m, body{"type": "write_ok"})
}

// What is under `key`? null: nothing was ever written.
func (n *node) read(m message) {
	n.reply(m, body{"type": "read_ok", "value": n.values[m.Body["key"].(string)]})
}

// Calls `then` after that time.
func (n *node) sleep(milliseconds int, then func(body)) {
	n.ask("clock", body{"type": "sleep", "ms": milliseconds}, then)
}

// ---- Lines of JSON: this part is done.

type body map[string]any // its numbers are float64

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

// To a node or a service. Nobody says whether it arrives.
func (n *node) send(dest string, b body) {
	line, err := json.Marshal(message{n.name, dest, b})
	if err != nil {
		panic(err)
	}
	os.Stdout.Write(append(line, '\n'))
}

// The answer to a message.
func (n *node) reply(m message, b body) {
	b["in_reply_to"] = m.Body["msg_id"]
	n.send(m.Src, b)
}

// Sends a question, and calls `then` with the body of the first answer, if one comes.
func (n *node) ask(dest string, b body, then func(body)) {
	n.asked++
	n.waiting[n.asked] = then
	question := body{"msg_id": n.asked}
	for name, value := range b {
		question[name] = value
	}
	n.send(dest, question)
}

// Takes one message after another: an answer goes to who waits for it, any other to the handler of its type.
func main() {
	n := &node{waiting: map[int]func(body){}, values: map[string]any{}}
	handlers := map[string]func(message){"init": n.init, "write": n.write, "read": n.read}
	lines := bufio.NewReader(os.Stdin)
	for {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return
		}
		var m message
		if err := json.Unmarshal(line, &m); err != nil {
			panic(err)
		}
		number, answers := m.Body["in_reply_to"].(float64)
		if !answers {
			handlers[m.Body["type"].(string)](m)
		} else if then := n.waiting[int(number)]; then != nil {
			delete(n.waiting, int(number))
			then(m.Body)
		}
	}
}
