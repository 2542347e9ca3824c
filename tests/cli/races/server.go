// Sets in memory, with two races. Every access holds a lock, so the race detector sees neither.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"sync"
)

type store struct {
	lock sync.Mutex
	sets map[int][]int
	adds int
	bug  string
}

// compact moves a set to new memory. The caller holds the lock.
func (s *store) compact(key int) {
	moved := append([]int{}, s.sets[key]...)
	if s.bug == "rare-swap" {
		s.lock.Unlock()
		s.lock.Lock()
	}
	s.sets[key] = moved
}

func (s *store) add(key, value int) {
	s.lock.Lock()
	defer s.lock.Unlock()
	before := s.sets[key]
	if s.bug == "check-then-act" {
		s.lock.Unlock()
		s.lock.Lock()
	}
	s.sets[key] = append(before, value)
	if s.adds++; s.adds%100 == 0 {
		s.compact(key)
	}
}

func (s *store) list(key int) []int {
	s.lock.Lock()
	defer s.lock.Unlock()
	return append([]int{}, s.sets[key]...)
}

func (s *store) ServeHTTP(answer http.ResponseWriter, request *http.Request) {
	var key, value int
	if count, _ := fmt.Sscanf(request.URL.Path, "/%d/%d", &key, &value); count == 2 {
		s.add(key, value)
	} else if err := json.NewEncoder(answer).Encode(s.list(key)); err != nil {
		log.Print(err)
	}
}

func main() {
	log.Fatal(http.ListenAndServe(":7000", &store{sets: map[int][]int{}, bug: os.Args[1]}))
}
