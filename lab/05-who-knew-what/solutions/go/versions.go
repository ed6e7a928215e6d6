// [before 5] // One page, kept by several replicas. Two editors may save it at once; then both texts are kept until somebody has seen both.
// [before 5] //
// [before 5] // The versions below carry vector clocks, as in textbooks. That is not enough: find out why, and mend it. A version is
// [before 5] // whatever your functions need, as long as JSON can hold it. Keep nothing outside of it: a replica may crash, and another
// [before 5] // process may answer the next request.
// Each version has a name of its own, its dot, beside what its author had seen.  // [5]
package main

import (
	"encoding/json"
	"os"
)

// Clock has a count for each replica.
type Clock map[string]int

// [before 5] // Version is one text of the page. Only fields with a capital letter become JSON.
// [before 5] type Version struct {
// [before 5] 	Value string
// [before 5] 	Clock Clock
// [before 5] }
// [before 5]
// [before 5] // covers: has whoever has this clock heard of all that the other one counts?
// [before 5] func (clock Clock) covers(other Clock) bool {
// [before 5] 	for replica, count := range other {
// [before 5] 		if clock[replica] < count {
// [before 5] 			return false
// [before 5] 		}
// [before 5] 	}
// [before 5] 	return true
// [before 5] }

// add makes this clock cover the other one, too.
func (clock Clock) add(other Clock) {
	for replica, count := range other {
		if clock[replica] < count {
			clock[replica] = count
		}
	}
}

// [before 5] // write: an editor saves value at replica. seen is the context of what she was shown, empty if she was shown nothing.
// [before 5] func write(versions []Version, replica string, seen Clock, value string) []Version {
// [before 5] 	clock := Clock{}
// [before 5] 	for _, version := range versions {
// [before 5] 		clock[replica] = max(clock[replica], version.Clock[replica])
// [before 5] 	}
// [before 5] 	clock[replica]++
// [before 5] 	clock.add(seen)
// [before 5] 	return merge(versions, []Version{{value, clock}})
// [5] begin
// Version is one text of the page: the Number-th that was written at Replica.
type Version struct {
	Value   string
	Replica string
	Number  int
	Seen    Clock
	// [5] end
}

// [before 5] // merge: two replicas meet. A version stays unless another one covers it.
// [5] begin
func write(versions []Version, replica string, seen Clock, value string) []Version {
	_, context := read(versions)
	return merge(versions, []Version{{value, replica, context[replica] + 1, seen}})
}

// merge: a version stays unless the author of another one had seen it.
// [5] end
func merge(one, other []Version) []Version {
	// [before 5] versions := append([]Version{}, one...)
	// [before 5] for _, version := range other {
	// [before 5] 	if !holds(one, version.Value) {
	// [before 5] 		versions = append(versions, version)
	// [before 5] 	}
	// [5] begin
	type Dot struct {
		replica string
		number  int
		// [5] end
	}
	// [before 5] kept := []Version{}
	seen, known, kept := Clock{}, map[Dot]bool{}, []Version{} // [5]
	versions := append(append([]Version{}, one...), other...) // [5]
	for _, version := range versions {
		// [before 5] covered := false
		// [before 5] for _, newer := range versions {
		// [before 5] 	covered = covered || (newer.Value != version.Value && newer.Clock.covers(version.Clock))
		// [before 5] }
		// [before 5] if !covered {
		// [5] begin
		seen.add(version.Seen)
	}
	for _, version := range versions {
		dot := Dot{version.Replica, version.Number}
		if seen[version.Replica] < version.Number && !known[dot] {
			// [5] end
			kept = append(kept, version)
		}
		known[dot] = true // [5]
	}
	return kept
}

// [before 5] // read is what an editor is shown: all values, and a context, which comes back as seen when she saves.
func read(versions []Version) ([]string, Clock) {
	values, context := []string{}, Clock{}
	for _, version := range versions {
		values = append(values, version.Value)
		// [before 5] context.add(version.Clock)
		context.add(version.Seen)                           // [5]
		context.add(Clock{version.Replica: version.Number}) // [5]
	}
	return values, context
}

// [before 5] func holds(versions []Version, value string) bool {
// [before 5] 	for _, version := range versions {
// [before 5] 		if version.Value == value {
// [before 5] 			return true
// [before 5] 		}
// [before 5] 	}
// [before 5] 	return false
// [before 5] }
// [before 5]
// [before 5] func max(a, b int) int {
// [before 5] 	if a > b {
// [before 5] 		return a
// [before 5] 	}
// [before 5] 	return b
// [before 5] }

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
