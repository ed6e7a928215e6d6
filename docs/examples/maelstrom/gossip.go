// A node for the workload broadcast with a timer of its own: every 100 ms it tells a random peer all that it knows.
package main

import (
	"bufio"
	"encoding/json"
	"math/rand"
	"os"
	"sync"
	"time"
)

type request struct {
	Src  string
	Dest string
	Body struct {
		Type     string
		MsgID    int      `json:"msg_id"`
		NodeIDs  []string `json:"node_ids"`
		Message  int
		Messages []int
	}
}

type object = map[string]any

var (
	lock     sync.Mutex
	messages = map[int]bool{}
	output   = json.NewEncoder(os.Stdout)
)

func known() []int {
	all := make([]int, 0, len(messages))
	for message := range messages {
		all = append(all, message)
	}
	return all
}

func gossip(name string, nodes []string) {
	var peers []string
	for _, node := range nodes {
		if node != name {
			peers = append(peers, node)
		}
	}
	random := rand.New(rand.NewSource(time.Now().UnixNano()))
	for len(peers) > 0 {
		time.Sleep(100 * time.Millisecond)
		lock.Lock()
		peer := peers[random.Intn(len(peers))]
		output.Encode(object{"src": name, "dest": peer, "body": object{"type": "gossip", "messages": known()}})
		lock.Unlock()
	}
}

// Each message gets a goroutine, as it does with Maelstrom's library.
func handle(r request) {
	lock.Lock()
	defer lock.Unlock()
	reply := object{"type": r.Body.Type + "_ok", "in_reply_to": r.Body.MsgID}
	switch r.Body.Type {
	case "init":
		go gossip(r.Dest, r.Body.NodeIDs)
	case "broadcast":
		messages[r.Body.Message] = true
	case "read":
		reply["messages"] = known()
	case "gossip":
		for _, message := range r.Body.Messages {
			messages[message] = true
		}
		return
	}
	output.Encode(object{"src": r.Dest, "dest": r.Src, "body": reply})
}

func main() {
	input := json.NewDecoder(bufio.NewReader(os.Stdin))
	for {
		var r request
		if input.Decode(&r) != nil {
			return
		}
		go handle(r)
	}
}
