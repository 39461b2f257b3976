// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/vbauerster/mpb/v8/decor"

	"ferrite/client"
	"ferrite/internal/hostrange"
	"ferrite/node"
)

// Nodes that reach a step in quick succession share one line. It is printed when no node has arrived for stepsQuiet, or the first has
// waited for stepsMost.
const (
	stepsQuiet = 400 * time.Millisecond
	stepsMost  = 2 * time.Second
)

// coming holds the nodes that have reached a step since its last line.
type coming struct {
	nodes       []string
	first, last time.Time
}

// steps shows the current steps of many nodes during cleaning and deployment. Its zero value records but prints nothing.
type steps struct {
	mu    sync.Mutex                 // guards the fields below
	now   map[string]string          // current step of each node
	seen  map[string]map[string]bool // its earlier steps: a flow revisits some states
	order []string                   // steps in order of first appearance
	fresh map[string]*coming         // by step
	w     io.Writer                  // nil = no output
	stop  chan struct{}
	ended sync.WaitGroup
}

// begin writes lines to w until end.
func (s *steps) begin(w io.Writer) {
	s.mu.Lock()
	s.w, s.stop = w, make(chan struct{})
	s.mu.Unlock()
	s.ended.Go(func() {
		ticker := time.NewTicker(stepsQuiet / 4)
		defer ticker.Stop()
		for {
			select {
			case <-s.stop:
				s.flush(time.Now().Add(stepsMost))
				return
			case now := <-ticker.C:
				s.flush(now)
			}
		}
	})
}

// end writes what is left.
func (s *steps) end() {
	if s.stop != nil {
		close(s.stop)
		s.ended.Wait()
	}
}

// saw records one poll of a node.
func (s *steps) saw(name string, n *client.Node) {
	flow, step := stepOf(n)
	if flow == "" {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.now == nil {
		s.now, s.seen, s.fresh = map[string]string{}, map[string]map[string]bool{}, map[string]*coming{}
	}
	text := flow
	if step != "" {
		text += ", " + step
	} else if strings.HasPrefix(s.now[name], flow) { // between two steps
		return
	}
	s.now[name] = text
	if s.seen[name][text] {
		return
	}
	if s.seen[name] == nil {
		s.seen[name] = map[string]bool{}
	}
	s.seen[name][text] = true
	if !slices.Contains(s.order, text) {
		s.order = append(s.order, text)
	}
	c := s.fresh[text]
	if c == nil {
		c = &coming{first: time.Now()}
		s.fresh[text] = c
	}
	c.nodes, c.last = append(c.nodes, name), time.Now()
}

// over forgets a node that is done.
func (s *steps) over(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.now, name)
}

// flush writes a line for each step that nodes have reached.
func (s *steps) flush(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, text := range s.order {
		c := s.fresh[text]
		if c == nil || now.Sub(c.last) < stepsQuiet && now.Sub(c.first) < stepsMost {
			continue
		}
		delete(s.fresh, text)
		fmt.Fprintf(s.w, "%s  %s: %s\n", c.first.Format("15:04:05"), plain(text), plain(hostrange.Fold(c.nodes)))
	}
}

// Fill draws the nodes' current steps below a progress bar, one line per step.
func (s *steps) Fill(w io.Writer, _ decor.Statistics) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := map[string][]string{}
	for name, text := range s.now {
		at[text] = append(at[text], name)
	}
	for _, text := range s.order {
		if who := at[text]; len(who) > 0 {
			slices.Sort(who)
			if _, err := fmt.Fprintf(w, "    %s: %s\n", plain(text), plain(hostrange.Fold(who))); err != nil {
				return err
			}
		}
	}
	return nil
}

// stepOf is the flow and the step that a node is at, by Ironic's names; "" = none.
func stepOf(n *client.Node) (flow, step string) {
	at := n.CleanStep
	switch n.ProvisionState {
	case node.Cleaning, node.CleanWait, node.CleanHold:
		flow = "cleaning"
	case node.Deploying, node.WaitCallBack, node.DeployHold:
		flow, at = "deploying", n.DeployStep
	case node.Deleting:
		return "tearing down", ""
	default:
		return "", ""
	}
	kind, _ := at["interface"].(string)
	name, _ := at["step"].(string)
	step = strings.Trim(kind+"."+name, ".")
	held := n.ProvisionState == node.CleanHold || n.ProvisionState == node.DeployHold
	waits := n.ProvisionState == node.CleanWait || n.ProvisionState == node.WaitCallBack
	switch {
	case held:
		return flow, strings.TrimSpace(step + " held until \"unhold\"")
	case waits && (step == "" || step == "deploy.deploy"):
		return flow, "the agent boots"
	default:
		return flow, step
	}
}
