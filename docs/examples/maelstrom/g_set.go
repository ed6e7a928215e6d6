// A node for the workload g-set: tells all others all that it holds, five times a second.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sort"
)

const gossipMS = 200

type body struct {
	Type      string            `json:"type"`
	MsgID     json.RawMessage   `json:"msg_id,omitempty"`
	InReplyTo json.RawMessage   `json:"in_reply_to,omitempty"`
	NodeID    string            `json:"node_id,omitempty"`
	NodeIDs   []string          `json:"node_ids,omitempty"`
	Element   json.RawMessage   `json:"element,omitempty"`  // add
	Elements  []json.RawMessage `json:"elements,omitempty"` // gossip
	Value     any               `json:"value,omitempty"`    // read_ok
	MS        int               `json:"ms,omitempty"`       // sleep
}

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

type node struct {
	name   string
	others []string
	held   map[string]bool // the set's elements, as JSON
}

func (n *node) send(dest string, b body) {
	line, err := json.Marshal(message{n.name, dest, b})
	if err != nil {
		panic(err)
	}
	os.Stdout.Write(append(line, '\n'))
}

// Returns the elements sorted, so that the same run prints the same lines.
func (n *node) elements() []json.RawMessage {
	all := make([]json.RawMessage, 0, len(n.held))
	for element := range n.held {
		all = append(all, json.RawMessage(element))
	}
	sort.Slice(all, func(i, j int) bool { return string(all[i]) < string(all[j]) })
	return all
}

func (n *node) handle(from string, b body) {
	reply := body{Type: b.Type + "_ok", InReplyTo: b.MsgID}
	switch b.Type {
	case "init":
		n.name = b.NodeID
		for _, other := range b.NodeIDs {
			if other != n.name {
				n.others = append(n.others, other)
			}
		}
		n.send("clock", body{Type: "sleep", MS: gossipMS})
	case "add":
		n.held[string(b.Element)] = true
	case "read":
		reply.Value = n.elements()
	case "gossip":
		for _, element := range b.Elements {
			n.held[string(element)] = true
		}
		return
	case "sleep_ok":
		for _, other := range n.others {
			n.send(other, body{Type: "gossip", Elements: n.elements()})
		}
		n.send("clock", body{Type: "sleep", MS: gossipMS})
		return
	}
	n.send(from, reply)
}

func main() {
	n := node{held: map[string]bool{}}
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
		n.handle(m.Src, m.Body)
	}
}
