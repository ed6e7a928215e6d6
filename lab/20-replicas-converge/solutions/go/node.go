// A node of Dynamo (DeCandia et al., 2007) that keeps shopping carts.
package main

import "crypto/sha256"
import "encoding/binary"
import "sort"

// [include protocol.go]

// [18] begin
const (
	tokens     = 16  // the places of each node on the ring
	patienceMs = 200 // a node that is silent for this long may be unreachable
)

type token struct {
	place int
	node  string
}

// [18] end

type addition struct {
	Item     string `json:"item"`
	Quantity int    `json:"quantity"`
}

// [before 18] // The additions, by their tags.
// The additions, by their tags. A removed addition leaves nil behind, its tombstone. // [18]
type cart map[string]*addition

// Carts, by their keys.
type table map[string]cart

// A number of 48 bits that is the same on every node.
func hashOf(value any) int {
	sum := sha256.Sum256([]byte(encode(value)))
	return int(binary.BigEndian.Uint64(sum[:]) >> 16)
}

// Go walks through a map in a random order. With this one, a run can be repeated.
func sortedKeys[M ~map[string]V, V any](values M) []string {
	keys := []string{}
	for key := range values {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}

// A cart as clients see it.
func additions(c cart) []body {
	list := []body{}
	for _, tag := range sortedKeys(c) {
		if entry := c[tag]; entry != nil {
			list = append(list, body{"item": entry.Item, "quantity": entry.Quantity, "tag": tag})
		}
	}
	return list
}

// [18] begin
// A new cart with all that either knows. Tombstones win, so neither order nor repetition matters.
func merge(ours, theirs cart) cart {
	merged := cart{}
	for _, each := range []cart{ours, theirs} {
		for tag, entry := range each {
			if _, known := merged[tag]; !known || entry == nil {
				merged[tag] = entry
			}
		}
	}
	return merged
}

// [18] end

// One member of the cluster. All members are alike.
type node struct {
	protocol
	nodes   []string
	n, r, w int
	sloppy  bool
	ring    []token // in the order of their places // [18]
	carts   table
	hints   map[string]table // what other nodes have missed, by home // [19]
	// [20] begin

	dirty  bool // carts or hints have changed since the last write to the disk began
	saving bool
	outbox []message
	// [20] end
}

// The first message: who am I, who are the others, and what are the quorums?
func (n *node) init(m message) {
	n.name, n.nodes = m.Body.text("node_id"), decode[[]string](m.Body["node_ids"])
	n.n, n.r, n.w, n.sloppy = m.Body.number("n"), m.Body.number("r"), m.Body.number("w"), m.Body["sloppy"] == true
	n.asked = m.ID // a random number after a restart, so that no msg_id is used twice
	// [18] begin
	n.hints = map[string]table{} // [19]
	for _, each := range n.nodes {
		for i := 0; i < tokens; i++ {
			n.ring = append(n.ring, token{hashOf([]any{each, i}), each})
		}
		n.hints[each] = table{} // [19]
	}
	sort.Slice(n.ring, func(i, j int) bool { return n.ring[i].place < n.ring[j].place })
	// [18] end
	// [before 20] n.reply(m, body{"type": "init_ok"})
	// [before 20] n.handOff() // [19]
	n.ask("disk", body{"type": "read", "key": "dynamo"}, func(answer body) { n.recover(m, answer) }) // [20]
}

// What the story of a failure shows of this node.
func (n *node) state() body {
	tags := 0
	for _, c := range n.carts {
		tags += len(c)
	}
	// [before 19] return body{"carts": len(n.carts), "tags": tags}
	// [19] begin
	hintsFor := []string{}
	for _, home := range n.nodes {
		if len(n.hints[home]) > 0 {
			hintsFor = append(hintsFor, home)
		}
	}
	return body{"carts": len(n.carts), "tags": tags, "hints_for": hintsFor}
	// [19] end
}

// Every message that is not an answer to `ask` goes to the handler of its type.
func (n *node) receive(m message) {
	handlers := map[string]func(message){
		"init": n.init, "add": n.add, "remove": n.remove, "read": n.read, "dump": n.dump,
		"get": n.get, "put": n.put, // [18]
		"compare": n.compare, // [20]
	}
	handler := handlers[m.Body.text("type")]
	if handler == nil {
		panic("no handler for " + encode(m))
	}
	handler(m)
}

// [18] begin
// ---- The ring (§4.2, §4.3)

// All nodes, in the order in which a walk around the ring from the key first meets them.
func (n *node) preferenceList(key string) []string {
	place, list, met := hashOf(key), []string{}, map[string]bool{}
	start := sort.Search(len(n.ring), func(i int) bool { return n.ring[i].place >= place })
	for i := start; len(list) < len(n.nodes); i++ {
		if each := n.ring[i%len(n.ring)].node; !met[each] {
			list, met[each] = append(list, each), true
		}
	}
	return list
}

// The nodes that keep this cart.
func (n *node) homes(key string) []string {
	return n.preferenceList(key)[:n.n]
}

// [18] end

// ---- Requests of clients (§4.5)

// A client puts something into a cart.
func (n *node) add(m message) {
	key, tag, entry := m.Body.text("key"), m.Body.text("tag"), decode[*addition](m.Body)
	// [before 18] if n.carts[key] == nil {
	// [before 18] 	n.carts[key] = cart{}
	// [before 18] }
	// [before 18] n.carts[key][tag] = entry
	// [before 18] n.reply(m, body{"type": "add_ok"})
	n.write(key, cart{tag: entry}, func() { n.reply(m, body{"type": "add_ok"}) }) // [18]
}

// A client takes out the additions that it has seen.
func (n *node) remove(m message) {
	change := cart{} // [18]
	for _, tag := range decode[[]string](m.Body["tags"]) {
		// [before 18] delete(n.carts[m.Body.text("key")], tag)
		change[tag] = nil // [18]
	}
	// [before 18] n.reply(m, body{"type": "remove_ok"})
	n.write(m.Body.text("key"), change, func() { n.reply(m, body{"type": "remove_ok"}) }) // [18]
}

// A client looks into a cart.
func (n *node) read(m message) {
	key := m.Body.text("key")
	// [before 18] n.reply(m, body{"type": "read_ok", "value": additions(n.carts[key])})
	// [18] begin
	var answers map[string]cart
	merged := func() (all cart) {
		for _, c := range answers {
			all = merge(all, c)
		}
		return all
	}
	repair := func() {
		for _, home := range n.homes(key) {
			if c, answered := answers[home]; answered && encode(c) != encode(merged()) {
				n.send(home, body{"type": "put", "key": key, "cart": merged()})
			}
		}
	}
	answers = n.gather(body{"type": "get", "key": key}, n.r, func() {
		n.reply(m, body{"type": "read_ok", "value": additions(merged())})
		n.sleep(patienceMs, repair) // by then the slower homes have answered too
	})
	// [18] end
}

// The harness asks what this replica holds.
func (n *node) dump(m message) {
	value := body{}
	for key, c := range n.carts {
		value[key] = additions(c)
	}
	n.reply(m, body{"type": "dump_ok", "value": value})
}

// [18] begin
// ---- Quorums (§4.5)

// Calls `then` when W nodes have the change, which is itself a small cart.
func (n *node) write(key string, change cart, then func()) {
	// [before 19] n.gather(body{"type": "put", "key": key, "cart": change}, n.w, then)
	// [19] begin
	answers := n.gather(body{"type": "put", "key": key, "cart": change}, n.w, then)
	// A silent home needs the change even if the quorum was reached without it, or not at all.
	n.sleep(patienceMs, func() { n.keepHints(n.silentHomes(key, answers), key, change) })
	// [19] end
}

// Asks the replicas of a key, and calls `then` when a quorum has answered. The result fills as answers come.
func (n *node) gather(b body, quorum int, then func()) map[string]cart {
	key, answers := b.text("key"), map[string]cart{}
	askOne := func(dest string) {
		n.ask(dest, b, func(answer body) {
			answers[dest] = decode[cart](answer["cart"])
			if len(answers) == quorum {
				then()
			}
		})
	}
	for _, home := range n.homes(key) {
		askOne(home)
	}
	// [19] begin
	rest := n.preferenceList(key)[n.n:]
	var askStandIns func()
	askStandIns = func() {
		if len(answers) >= quorum || len(rest) == 0 {
			return
		}
		silent := n.silentHomes(key, answers)
		b["for"] = silent
		for i := 0; i < len(silent) && len(rest) > 0; i++ {
			askOne(rest[0])
			rest = rest[1:]
		}
		n.sleep(patienceMs, askStandIns)
	}
	if n.sloppy {
		n.sleep(patienceMs, askStandIns)
	}
	// [19] end
	return answers
}

// ---- A replica (§4.4)

// A coordinator asks for all that this node knows of a cart, with the tombstones.
func (n *node) get(m message) {
	key := m.Body.text("key")
	known := merge(nil, n.carts[key])
	// [19] begin
	for _, carts := range n.hints {
		known = merge(known, carts[key])
	}
	// [19] end
	n.reply(m, body{"type": "get_ok", "cart": known})
}

// Another node sends a cart, or a part of one.
func (n *node) put(m message) {
	key, change := m.Body.text("key"), decode[cart](m.Body["cart"])
	// [before 19] n.mergeInto(n.carts, key, change)
	// [19] begin
	if m.Body["for"] != nil {
		n.keepHints(decode[[]string](m.Body["for"]), key, change)
	} else {
		n.mergeInto(n.carts, key, change)
	}
	// [19] end
	if m.Body["msg_id"] != nil {
		n.reply(m, body{"type": "put_ok"})
	}
}

// Replaces the cart by a new one, so whoever still refers to the old one sees no change.
func (n *node) mergeInto(carts table, key string, change cart) {
	merged := merge(carts[key], change)
	n.dirty = n.dirty || encode(merged) != encode(carts[key]) // [20]
	carts[key] = merged
}

// [18] end

// [19] begin
// ---- Hinted handoff (§4.6)

const handoffMs = 1000

// The homes that have not answered so far.
func (n *node) silentHomes(key string, answers map[string]cart) (silent []string) {
	for _, home := range n.homes(key) {
		if _, answered := answers[home]; !answered {
			silent = append(silent, home)
		}
	}
	return silent
}

// Remembers that these homes still need the change.
func (n *node) keepHints(homes []string, key string, change cart) {
	for _, home := range homes {
		n.mergeInto(n.hints[home], key, change)
	}
}

// Offers each hint to its home, again and again.
func (n *node) handOff() {
	for _, home := range n.nodes {
		for _, key := range sortedKeys(n.hints[home]) {
			n.offer(home, key, n.hints[home][key])
		}
	}
	n.sleep(handoffMs, n.handOff)
}

// Drops the hint when the home has confirmed it. One that has grown meanwhile must be delivered again.
func (n *node) offer(home, key string, hint cart) {
	n.ask(home, body{"type": "put", "key": key, "cart": hint}, func(body) {
		if encode(n.hints[home][key]) == encode(hint) {
			delete(n.hints[home], key)
			n.dirty = true // [20]
		}
	})
}

// [19] end

// [20] begin
// ---- Anti-entropy (§4.7), with one level of hashes in place of a Merkle tree

const (
	compareMs = 500
	buckets   = 32 // replicas are compared in this many parts
)

// The carts of which the peer is a home too, by bucket.
func (n *node) sharedWith(peer string) (shared [buckets]table) {
	for bucket := range shared {
		shared[bucket] = table{}
	}
	for key, c := range n.carts {
		for _, home := range n.homes(key) {
			if home == peer {
				shared[hashOf(key)%buckets][key] = c
			}
		}
	}
	return shared
}

// Tells one node after another what this one holds.
func (n *node) sendHashes(turn int) {
	if peer := n.nodes[turn%len(n.nodes)]; peer != n.name {
		hashes := map[int]int{}
		for bucket, carts := range n.sharedWith(peer) {
			if len(carts) > 0 {
				hashes[bucket] = hashOf(carts)
			}
		}
		n.send(peer, body{"type": "compare", "hashes": hashes})
	}
	n.sleep(compareMs, func() { n.sendHashes(turn + 1) })
}

// Sends a peer the buckets in which it differs. What this node lacks comes when it sends its own hashes.
func (n *node) compare(m message) {
	hashes := decode[map[int]int](m.Body["hashes"])
	for bucket, carts := range n.sharedWith(m.Src) {
		if hashes[bucket] != hashOf(carts) {
			for _, key := range sortedKeys(carts) {
				n.send(m.Src, body{"type": "put", "key": key, "cart": carts[key]})
			}
		}
	}
}

// ---- The disk

type stored struct {
	Carts table
	Hints map[string]table
}

// Goes on with what the disk holds. A new disk holds nothing, and anti-entropy fills it.
func (n *node) recover(init message, answer body) {
	if answer["type"] == "read_ok" {
		value := decode[stored](answer["value"])
		n.carts, n.hints = value.Carts, value.Hints
	}
	n.reply(init, body{"type": "init_ok"})
	n.handOff()
	n.sendHashes(hashOf(n.name))
}

// Saves what has changed, and only then lets out the messages that were made meanwhile.
func (n *node) flush() {
	if n.saving {
		return
	}
	messages := n.outbox
	n.outbox = nil
	release := func(body) {
		n.saving = false
		for _, m := range messages {
			n.transmit(m.Dest, m.Body)
		}
	}
	if n.dirty {
		n.dirty, n.saving = false, true
		n.ask("disk", body{"type": "write", "key": "dynamo", "value": stored{n.carts, n.hints}}, release)
	} else {
		release(nil)
	}
}

// [20] end

// [20] begin
// A message to a node or a client waits until the present state is on the disk.
func (n *node) sendWhenSafe(dest string, b body) {
	if dest == "clock" || dest == "disk" {
		n.transmit(dest, b)
	} else {
		n.outbox = append(n.outbox, message{Dest: dest, Body: b})
	}
}

// [20] end

func main() {
	n := &node{carts: table{}}
	n.onSend, n.afterEach = n.sendWhenSafe, n.flush // [20]
	n.run(n.receive, n.state)
}
