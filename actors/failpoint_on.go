// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build failpoints

package actors

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Failpoints of an operation, in order. A node's work blocks at the place given in the file that FAILPOINTS_FILE names ("PLACE
// COUNT"). Once COUNT nodes are blocked there, FILE.reached appears, and a test that waits for it may kill or suspend the process.
// Without the file they continue.
//
// A flow with an agent passes each place many times. Lines "PLACE PASS UUID" give each node its own place and the pass to block at, 1
// being the first; FILE.UUID appears when it blocks. Each line has its own counter: a word before UUID distinguishes otherwise equal
// lines.
//
//	before-intent  decided, not yet proposed
//	after-intent   committed, no effect started
//	in-step        a step of a driver is about to run
//	before-send    the permit is there, the command not yet with the driver
//	taken          the agent has accepted a step, which is not recorded yet
//	after-reply    the effect is over, its outcome not yet proposed
//	after-result   the outcome is committed, no caller answered yet
var failpoints struct {
	sync.Mutex // guards below
	seen       map[string]bool
	passed     map[string]int // by line
}

func failpoint(place, uuid string) {
	file := os.Getenv("FAILPOINTS_FILE")
	if line := own(file, place, uuid); line != "" {
		if turn(line) {
			_ = os.WriteFile(file+"."+uuid, nil, 0o600)
			for own(file, place, uuid) == line {
				time.Sleep(10 * time.Millisecond)
			}
		}
		return
	}
	count := armed(file, place)
	if count == 0 {
		return
	}
	k := &failpoints
	k.Lock()
	if k.seen == nil {
		k.seen = map[string]bool{}
	}
	k.seen[uuid] = true
	if len(k.seen) == count {
		_ = os.WriteFile(file+".reached", nil, 0o600)
	}
	k.Unlock()
	for armed(file, place) > 0 {
		time.Sleep(10 * time.Millisecond)
	}
}

// own is the line about a node at a place, "" = none.
func own(file, place, uuid string) string {
	text, _ := os.ReadFile(file) // without the file nothing blocks
	lines := strings.Split(string(text), "\n")
	i := slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, place+" ") && strings.HasSuffix(l, " "+uuid) })
	if i < 0 {
		return ""
	}
	return lines[i]
}

// turn counts a pass and reports whether it is the one that the line names.
func turn(line string) bool {
	var place string
	var pass int
	_, _ = fmt.Sscan(line, &place, &pass) // a line without a number matches no pass
	k := &failpoints
	k.Lock()
	defer k.Unlock()
	if k.passed == nil {
		k.passed = map[string]int{}
	}
	k.passed[line]++
	return k.passed[line] == pass
}

// armed is how many nodes are to block at a place, 0 = none.
func armed(file, place string) (count int) {
	text, err := os.ReadFile(file)
	if err != nil {
		return 0
	}
	if f := strings.Fields(string(text)); len(f) == 2 && f[0] == place {
		count, _ = strconv.Atoi(f[1]) // an invalid number counts as 0
	}
	return count
}
