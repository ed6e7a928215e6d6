// [before 4] // One customer's cart, kept by several replicas that meet now and then.
// [before 4] //
// [before 4] // Write the type Cart and its functions. A cart is whatever they need, as long as JSON can hold it. Keep nothing outside of
// [before 4] // it: a replica may crash, and another process may answer the next request.
// The cart remembers which additions it has heard of: those that it has heard of and does not hold were removed.  // [4]
package main

import (
	"encoding/json"
	"os"
	// [4] begin
	"sort"
	"strconv"
	"strings"
	// [4] end
)

// [before 4] // Cart is what a replica keeps. Only fields with a capital letter become JSON.
// [4] begin
// Heard has, for each replica, [n, ...]: its additions 1 to n are known, and single ones beyond a gap.
type Heard map[string][]int

// Cart is what a replica keeps.
// [4] end
type Cart struct {
	// [before 4] Added map[string]string // the tag of each addition, and its item
	Items map[string]string // the tag of each addition that is in the cart, and its item  // [4]
	Heard Heard             // [4]
}

// [before 4] // empty is the cart that nobody has touched yet.
func empty() Cart {
	// [before 4] return Cart{Added: map[string]string{}}
	// [4] begin
	return Cart{Items: map[string]string{}, Heard: Heard{}}
}

func parse(tag string) (replica string, number int) {
	colon := strings.LastIndex(tag, ":")
	number, _ = strconv.Atoi(tag[colon+1:])
	return tag[:colon], number
}

func (heard Heard) has(tag string) bool {
	replica, number := parse(tag)
	for i, known := range heard[replica] {
		if number == known || (i == 0 && number < known) {
			return true
		}
	}
	return false
}

// join is all that either side has heard of; what closes a gap becomes part of the n.
func join(one, other Heard) Heard {
	joined := Heard{}
	for _, side := range []Heard{one, other} {
		for replica := range side {
			joined[replica] = compact(one[replica], other[replica])
		}
	}
	return joined
}

func compact(one, other []int) []int {
	n, beyond := 0, []int{}
	for _, side := range [][]int{one, other} {
		if len(side) > 0 {
			if side[0] > n {
				n = side[0]
			}
			beyond = append(beyond, side[1:]...)
		}
	}
	sort.Ints(beyond)
	rest := []int{}
	for _, number := range beyond {
		if number == n+1 {
			n++
		} else if number > n && (len(rest) == 0 || rest[len(rest)-1] != number) {
			rest = append(rest, number)
		}
	}
	return append([]int{n}, rest...)
	// [4] end
}

// [before 4] // add: a customer adds item. The tag names this addition and no other: "r1:5" is the fifth at replica r1.
func add(cart Cart, item, tag string) Cart {
	// [before 4] cart.Added[tag] = item
	// [before 4] return cart
	replica, number := parse(tag)                                                       // [4]
	return merge(cart, Cart{map[string]string{tag: item}, Heard{replica: {0, number}}}) // [4]
}

// [before 4] // remove: a customer saw item with these tags, perhaps at another replica, and removes it. Other additions of it stay.
func remove(cart Cart, item string, tags []string) Cart {
	for _, tag := range tags {
		// [before 4] delete(cart.Added, tag)
		replica, number := parse(tag)                              // [4]
		cart = merge(cart, Cart{nil, Heard{replica: {0, number}}}) // [4]
	}
	return cart
}

// [before 4] // merge: two replicas meet. What do both know afterwards?
// merge: an addition stays if both hold it, or if one holds it and the other has never heard of it.  // [4]
func merge(one, other Cart) Cart {
	// [before 4] return other // the last one wins
	// [4] begin
	merged := Cart{map[string]string{}, join(one.Heard, other.Heard)}
	keep := func(side, opposite Cart) {
		for tag, item := range side.Items {
			if _, held := opposite.Items[tag]; held || !opposite.Heard.has(tag) {
				merged.Items[tag] = item
			}
		}
	}
	keep(one, other)
	keep(other, one)
	return merged
	// [4] end
}

// [before 4] // read is what the customer is shown: each item, with the tags of its additions.
func read(cart Cart) map[string][]string {
	items := map[string][]string{}
	// [before 4] for tag, item := range cart.Added {
	for tag, item := range cart.Items { // [4]
		items[item] = append(items[item], tag)
	}
	return items
}

// From here on nothing is left to do: one line of JSON in, one line out.

type request struct {
	Op, Item, Tag string
	Observed      []string
	State, A, B   *Cart
}

func orEmpty(cart *Cart) Cart {
	if cart == nil {
		return empty()
	}
	return *cart
}

func answer(r request) map[string]any {
	switch r.Op {
	case "merge":
		return map[string]any{"state": merge(orEmpty(r.A), orEmpty(r.B))}
	case "add":
		return map[string]any{"state": add(orEmpty(r.State), r.Item, r.Tag)}
	case "remove":
		return map[string]any{"state": remove(orEmpty(r.State), r.Item, r.Observed)}
	}
	return map[string]any{"items": read(orEmpty(r.State))}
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
