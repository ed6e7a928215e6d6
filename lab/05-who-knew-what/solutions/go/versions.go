// Each version has a name of its own, its dot, beside what its author had seen.
package main

import (
	"encoding/json"
	"os"
)

// Clock has a count for each replica.
type Clock map[string]int

// add makes this clock cover the other one, too.
func (clock Clock) add(other Clock) {
	for replica, count := range other {
		if clock[replica] < count {
			clock[replica] = count
		}
	}
}

// Version is one text of the page: the Number-th that was written at Replica.
type Version struct {
	Value   string
	Replica string
	Number  int
	Seen    Clock
}

func write(versions []Version, replica string, seen Clock, value string) []Version {
	_, context := read(versions)
	return merge(versions, []Version{{value, replica, context[replica] + 1, seen}})
}

// merge: a version stays unless the author of another one had seen it.
func merge(one, other []Version) []Version {
	type Dot struct {
		replica string
		number  int
	}
	seen, known, kept := Clock{}, map[Dot]bool{}, []Version{}
	versions := append(append([]Version{}, one...), other...)
	for _, version := range versions {
		seen.add(version.Seen)
	}
	for _, version := range versions {
		dot := Dot{version.Replica, version.Number}
		if seen[version.Replica] < version.Number && !known[dot] {
			kept = append(kept, version)
		}
		known[dot] = true
	}
	return kept
}

func read(versions []Version) ([]string, Clock) {
	values, context := []string{}, Clock{}
	for _, version := range versions {
		values = append(values, version.Value)
		context.add(version.Seen)
		context.add(Clock{version.Replica: version.Number})
	}
	return values, context
}

// From here on nothing is left to do: one line of JSON in, one line out.

type request struct {
	Op, Actor, Value string
	Context          Clock
	State, A, B      []Version
}

func answer(r request) map[string]any {
	switch r.Op {
	case "merge":
		return map[string]any{"state": merge(r.A, r.B)}
	case "write":
		return map[string]any{"state": write(r.State, r.Actor, r.Context, r.Value)}
	}
	values, context := read(r.State)
	return map[string]any{"values": values, "context": context}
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
