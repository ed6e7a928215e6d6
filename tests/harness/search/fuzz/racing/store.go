// Like store.cc. Unless the mode is "correct", it releases its lock while it writes an increment to its journal.
package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strconv"
	"sync"
)

var (
	mutex   sync.Mutex
	sums    = map[string]int{}
	journal *os.File
)

func increment(key string, amount int) int {
	mutex.Lock()
	defer mutex.Unlock()
	seen := sums[key]
	if amount == 0 {
		return seen
	}
	if os.Args[4] != "correct" {
		mutex.Unlock()
	}
	journal.WriteString(key + "\n")
	if os.Args[4] != "correct" {
		mutex.Lock()
	}
	sums[key] = seen + amount
	return seen + amount
}

func serve(client net.Conn) {
	defer client.Close()
	for lines := bufio.NewScanner(client); lines.Scan(); {
		count, _ := strconv.Atoi(lines.Text()[1:])
		var words [3]string
		for i := 0; i < count && lines.Scan() && lines.Scan(); i++ {
			words[i] = lines.Text()
		}
		amount, _ := strconv.Atoi(words[2])
		fmt.Fprintf(client, ":%d\r\n", increment(words[1], amount))
	}
}

func main() {
	journal, _ = os.Create(os.Args[1] + "/journal")
	listener, err := net.Listen("tcp", os.Args[2]+":"+os.Args[3])
	if err != nil {
		panic(err)
	}
	for {
		if client, err := listener.Accept(); err == nil {
			go serve(client)
		}
	}
}
