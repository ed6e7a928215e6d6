// A node that hands out order numbers.
package main

import (
	"bufio"
	"encoding/json"
	"fmt" // [2]
	"os"
)

// One of several. Each runs this program, and each may be killed and started again.
type node struct {
	// [before 2] name    string
	// [before 2] count   int
	// [before 2] asked   int
	// [before 2] waiting map[int]func(body)
	// [2] begin
	name    string
	life    int // how often a node of this name has started
	count   int // of the numbers handed out in this life
	asked   int
	waiting map[int]func(body)
	// [2] end
}

// [before 2] // ---- What is asked of the node: this part is yours.
// ---- What is asked of the node.  // [2]

// [before 2] // The first message: who am I, and who are the others? When it has answered, a node is asked for numbers.
// A killed node has forgotten its count. So the service lin-kv keeps how often the node has started.  // [2]
func (n *node) init(m message) {
	n.name = m.Body["node_id"].(string)
	// [before 2] n.reply(m, body{"type": "init_ok"})
	// [2] begin
	n.ask("lin-kv", body{"type": "read", "key": n.name}, func(answer body) {
		lives, _ := answer["value"].(float64) // none: there is no such key, this is the first life
		n.life = int(lives) + 1
		n.ask("lin-kv", body{"type": "write", "key": n.name, "value": n.life}, func(body) {
			n.reply(m, body{"type": "init_ok"})
		})
	})
	// [2] end
}

// [before 2] // Somebody wants a number that nobody else has. A text would do as well.
// Unique among nodes by the name, among lives by their number, within a life by the count.  // [2]
func (n *node) generate(m message) {
	n.count++
	// [before 2] n.reply(m, body{"type": "generate_ok", "id": n.count})
	n.reply(m, body{"type": "generate_ok", "id": fmt.Sprintf("%s-%d-%d", n.name, n.life, n.count)}) // [2]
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
	n := &node{waiting: map[int]func(body){}}
	handlers := map[string]func(message){"init": n.init, "generate": n.generate}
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
