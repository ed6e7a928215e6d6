// A node of Raft (Ongaro and Ousterhout, 2014) that does not hold elections yet.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"math/rand"
	"os"
)

const (
	electionMs  = 2000 // an election timeout is between this and twice this
	heartbeatMs = 500
)

// One member of the cluster. The names are those of the paper's figure 2.
type node struct {
	name     string
	others   []string
	term     int
	votedFor any // a name, or nil
	role     string
	leader   any // of this term, if it is known; otherwise nil

	random  *rand.Rand
	asked   int
	waiting map[int]func(body)
}

func newNode() *node {
	return &node{role: "follower", waiting: map[int]func(body){}}
}

// ---- Elections: this part is yours.

// The first message: who am I, and who are the others?
func (n *node) init(m message) {
	n.name = m.Body["node_id"].(string)
	for _, other := range decode[[]string](m.Body["node_ids"]) {
		if other != n.name {
			n.others = append(n.others, other)
		}
	}
	seed := crc32.ChecksumIEEE([]byte(os.Getenv("SEED") + n.name))
	n.random = rand.New(rand.NewSource(int64(seed)))
	n.reply(m, body{"type": "init_ok"})
	n.resetElectionTimer()
}

// A client asks who leads.
func (n *node) status(m message) {
	n.reply(m, body{"type": "status_ok", "term": n.term, "leader": n.leader})
}

// What the story of a failure shows of this node.
func (n *node) state() body {
	return body{"term": n.term, "role": n.role, "voted_for": n.votedFor}
}

// Every message that is not an answer to `ask` comes here, and goes to the method of its type.
func (n *node) receive(m message) {
	switch m.Body["type"] {
	case "init":
		n.init(m)
	case "status":
		n.status(m)
	default:
		panic("no method for " + encode(m))
	}
}

// Sets a timer. Those that were set before still go off, too.
func (n *node) resetElectionTimer() {
	n.sleep(electionMs+n.random.Intn(electionMs), n.startElection)
}

// Takes power without asking anybody.
func (n *node) startElection() {
	n.term++
	n.role, n.leader = "leader", n.name
}

// ---- Lines of JSON: this part is done.

type body map[string]any // the numbers in one that has arrived are float64

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

// A whole number in a body that has arrived; 0 if it is not there.
func (b body) number(name string) int {
	value, _ := b[name].(float64)
	return int(value)
}

// A value as JSON.
func encode(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// A part of a body as a list or a struct of your choice: decode[[]string](b["node_ids"]).
func decode[T any](value any) T {
	var result T
	if err := json.Unmarshal([]byte(encode(value)), &result); err != nil {
		panic(err)
	}
	return result
}

// To a node, a client or a service. Nobody says whether it arrives.
func (n *node) send(dest string, b body) {
	fmt.Println(encode(message{n.name, dest, b}))
}

// The answer to a message that has a msg_id, as those of clients do.
func (n *node) reply(m message, b body) {
	b["in_reply_to"] = m.Body["msg_id"]
	n.send(m.Src, b)
}

// Sends a question, and calls `then` with the body of the first answer, if one comes.
func (n *node) ask(dest string, b body, then func(body)) {
	n.asked++
	n.waiting[n.asked] = then
	b["msg_id"] = n.asked
	n.send(dest, b)
}

// Returns at once, and calls `then` after that time.
func (n *node) sleep(milliseconds int, then func()) {
	n.ask("clock", body{"type": "sleep", "ms": milliseconds}, func(body) { then() })
}

// Takes one message after another, and reports the state whenever it has changed.
func main() {
	n, reported := newNode(), ""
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
			n.receive(m)
		} else if then := n.waiting[int(number)]; then != nil {
			delete(n.waiting, int(number))
			then(m.Body)
		}
		if state := encode(n.state()); state != reported {
			fmt.Fprintln(os.Stderr, "state", state)
			reported = state
		}
	}
}
