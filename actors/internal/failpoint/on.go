// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build failpoints

package failpoint

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

var failpoints struct {
	sync.Mutex // guards below
	seen       map[string]bool
	passed     map[string]int // by line
}

// Reach blocks while a test holds a node at this place.
func Reach(place, uuid string) {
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

// Hurry divides a pause by FAILPOINTS_SPEED, if that is set.
func Hurry(pause time.Duration) time.Duration {
	speed, _ := strconv.Atoi(os.Getenv("FAILPOINTS_SPEED")) // an invalid number counts as 0
	return pause / time.Duration(max(speed, 1))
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
