// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"
)

func TestScreenKeepsItsLineBelowWhatIsWritten(t *testing.T) {
	var b bytes.Buffer
	s := &screen{w: &b, live: true}
	s.Status("one")
	fmt.Fprintln(s, "news")
	s.Status("two")
	s.Leave()
	fmt.Fprintln(s, "bye")
	const erase = "\r\x1b[K"
	if want := "one" + erase + "news\none" + erase + "two" + erase + "bye\n"; b.String() != want {
		t.Errorf("%q, wanted %q", b.String(), want)
	}
}

func TestScreenOffATerminalWritesLines(t *testing.T) {
	var b bytes.Buffer
	s := newScreen(&b)
	s.Status("one")
	fmt.Fprintln(s, "news")
	s.Status("two")
	s.Leave()
	if b.String() != "one\nnews\ntwo\n" || s.Live() {
		t.Errorf("%q", b.String())
	}
}

type finished struct{}

func (finished) Write([]byte) (int, error) { return 0, errors.New("done") }

func TestScreenWritesThroughAProgressBarUntilItIsDone(t *testing.T) {
	var b, bar bytes.Buffer
	s := &screen{w: &b, live: true}
	s.Through(&bar)
	fmt.Fprint(s, "1\n")
	s.Through(finished{})
	fmt.Fprint(s, "2\n")
	s.Through(nil)
	fmt.Fprint(s, "3\n")
	if bar.String() != "1\n" || b.String() != "2\n3\n" {
		t.Errorf("%q and %q", bar.String(), b.String())
	}
}

func TestRateIsOverAWindow(t *testing.T) {
	var r rate
	t0 := time.Unix(100, 0)
	if v := r.add(t0, 1000); v != 0 {
		t.Errorf("from one reading: %v", v)
	}
	for i := 1; i <= 60; i++ {
		n := uint64(1000 + 40*i)
		if i > 30 {
			n = 1000 + 40*30
		}
		v := r.add(t0.Add(time.Duration(i)*time.Second), n)
		if i <= 30 && v != 40 || i > 36 && v != 0 {
			t.Errorf("after %d s: %v", i, v)
		}
	}
	if len(r.seen) > 8 {
		t.Errorf("%d readings kept", len(r.seen))
	}
}

func TestCountsPutsMostFirst(t *testing.T) {
	if got := counts(map[string]int{"b": 2, "a": 2, "z": 9}); got != "z 9, a 2, b 2" {
		t.Error(got)
	}
}

func TestSelfIsWhatWasTyped(t *testing.T) {
	defer func(old string) { os.Args[0] = old }(os.Args[0])
	for typed, want := range map[string]string{"bin/ferrite": "bin/ferrite", "ferrite": "ferrite"} {
		if os.Args[0] = typed; self() != want {
			t.Errorf("%q became %q", typed, self())
		}
	}
}
