// [before 6] // Which three nodes of a cluster keep a key? Each node works that out by itself, from the names of all members.
// [before 6] //
// [before 6] // What is given takes a number for the key, modulo the number of nodes. See what that moves when a node joins, and mend it.
// [before 6] // Every process must find the same homes, so use no memory of earlier members, and no random numbers.
// Rendezvous hashing: each key has an order of its own for the members, and the first three keep it.  // [6]
package main

import (
	"crypto/md5"
	"encoding/binary"
	"encoding/json"
	"os"
	"sort"
)

// numberOf is a large number, the same in every process.
func numberOf(text string) uint64 {
	sum := md5.Sum([]byte(text))
	return binary.BigEndian.Uint64(sum[:])
}

// [before 6] // homes are the three members that keep this key.
// homes: a newcomer takes its place in that order, and all others keep theirs.  // [6]
func homes(members []string, key string) []string {
	// [before 6] circle := append([]string{}, members...)
	// [before 6] sort.Strings(circle)
	// [before 6] n := uint64(len(circle))
	// [before 6] first := numberOf(key) % n
	// [before 6] return []string{circle[first], circle[(first+1)%n], circle[(first+2)%n]}
	// [6] begin
	numbers := map[string]uint64{}
	for _, member := range members {
		numbers[member] = numberOf(member + " " + key)
	}
	order := append([]string{}, members...)
	sort.Slice(order, func(i, j int) bool { return numbers[order[i]] > numbers[order[j]] })
	return order[:3]
	// [6] end
}

// From here on nothing is left to do: one line of JSON in, one line out.

type request struct {
	Members, Keys []string
}

func answer(r request) map[string]any {
	all := [][]string{}
	for _, key := range r.Keys {
		all = append(all, homes(r.Members, key))
	}
	return map[string]any{"homes": all}
}

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var r request
		if in.Decode(&r) != nil {
			return
		}
		out.Encode(answer(r))
	}
}
