// A counter. For each actor, the state holds the number of its increments and their sum.
package main

import (
	"encoding/json"
	"os"
)

func main() {
	for in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout); ; {
		var request struct {
			Op, Actor   string
			Amount      int64
			State, A, B map[string][2]int64
		}
		if in.Decode(&request) != nil {
			return
		}
		state, value := map[string][2]int64{}, int64(0)
		for _, side := range []map[string][2]int64{request.State, request.A, request.B} {
			for actor, entry := range side {
				if entry[0] > state[actor][0] { // the entry with more increments is the later one
					value += entry[1] - state[actor][1]
					state[actor] = entry
				}
			}
		}
		if own := state[request.Actor]; request.Op == "increment" {
			state[request.Actor] = [2]int64{own[0] + 1, own[1] + request.Amount}
		}
		out.Encode(map[string]any{
			"describe":  map[string]any{"kinds": []string{"counter"}},
			"read":      map[string]any{"value": value},
			"increment": map[string]any{"state": state},
			"merge":     map[string]any{"state": state},
		}[request.Op])
	}
}
