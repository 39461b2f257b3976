// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/vbauerster/mpb/v8/decor"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/internal/text/wording"
	"ferrite/node"
	"ferrite/node/inventory/pace"
)

// Nodes that reach a step in quick succession share one line. It is printed when no node has arrived for stepsQuiet, or the first has
// waited for stepsMost.
const (
	stepsQuiet = 400 * time.Millisecond
	stepsMost  = 2 * time.Second
)

// arrivals holds the nodes that have reached a step since its last line.
type arrivals struct {
	nodes       []string
	first, last time.Time
}

// Steps shows the current steps of many nodes during cleaning and deployment. Its zero value records but prints nothing.
type Steps struct {
	mu    sync.Mutex                 // guards the fields below
	now   map[string]string          // current step of each node
	seen  map[string]map[string]bool // its earlier steps: a flow revisits some states
	order []string                   // steps in order of first appearance
	fresh map[string]*arrivals       // by step
	w     io.Writer                  // nil = no output
	stop  chan struct{}
	ended sync.WaitGroup
}

// Begin writes lines to w until end.
func (s *Steps) Begin(w io.Writer) {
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

// End writes what is left.
func (s *Steps) End() {
	if s.stop != nil {
		close(s.stop)
		s.ended.Wait()
	}
}

// Observe records one poll of a node.
func (s *Steps) Observe(name string, n *client.Node) {
	flow, step := stepOf(n)
	if flow == "" {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.now == nil {
		s.now, s.seen, s.fresh = map[string]string{}, map[string]map[string]bool{}, map[string]*arrivals{}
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
		c = &arrivals{first: time.Now()}
		s.fresh[text] = c
	}
	c.nodes, c.last = append(c.nodes, name), time.Now()
}

// over forgets a node that is done.
func (s *Steps) over(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.now, name)
}

// flush writes a line for each step that nodes have reached.
func (s *Steps) flush(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, text := range s.order {
		c := s.fresh[text]
		if c == nil || now.Sub(c.last) < stepsQuiet && now.Sub(c.first) < stepsMost {
			continue
		}
		delete(s.fresh, text)
		fmt.Fprintf(s.w, "%s  %s: %s\n", c.first.Format("15:04:05"), ui.Plain(text), ui.Plain(hostrange.Fold(c.nodes)))
	}
}

// Fill draws the nodes' current steps below a progress bar, one line per step.
func (s *Steps) Fill(w io.Writer, _ decor.Statistics) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := map[string][]string{}
	for name, text := range s.now {
		at[text] = append(at[text], name)
	}
	for _, text := range s.order {
		who := at[text]
		if len(who) == 0 {
			continue
		}
		nodes := prose.Count(len(who), "node")
		if len(who) <= pace.Booting { // more take too long to fold for each frame
			slices.Sort(who)
			nodes = ui.Plain(hostrange.Fold(who))
		}
		if _, err := fmt.Fprintf(w, "    %s: %s\n", ui.Plain(text), nodes); err != nil {
			return err
		}
	}
	return nil
}

// stepOf is the flow and the step that a node is at, in an operator's words; "" = none.
func stepOf(n *client.Node) (flow, step string) {
	at := n.CleanStep
	switch n.ProvisionState {
	case node.Cleaning, node.CleanWait, node.CleanHold:
		flow = "cleaning"
	case node.Deploying, node.WaitCallBack, node.DeployHold:
		flow, at = "deploying", n.DeployStep
	case node.Servicing, node.ServiceWait:
		flow, at = "servicing", n.ServiceStep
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
		return flow, strings.TrimPrefix(wording.Step(step)+`, on hold until "unhold"`, ", ")
	case waits && (step == "" || step == "deploy.deploy"):
		return flow, "the agent boots"
	default:
		return flow, wording.Step(step)
	}
}

// stateLog prints a line whenever the displayed state of an awaited node changes.
type stateLog struct {
	mu   sync.Mutex // guards the fields below
	w    io.Writer  // nil = no output
	told map[string]string
}

func (n *stateLog) begin(w io.Writer) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.w, n.told = w, map[string]string{}
}

func (n *stateLog) tell(name, text string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.w == nil || n.told[name] == text {
		return
	}
	n.told[name] = text
	fmt.Fprintf(n.w, "%s  %s  %s\n", time.Now().Format("15:04:05"), ui.Plain(name), ui.Plain(text))
}

// saw prints a node's current and target states.
func (n *stateLog) saw(name string, x *client.Node) {
	power := cmp.Or(strings.TrimPrefix(string(x.PowerState), "power "), "unknown")
	if x.TargetPowerState != "" {
		power += " -> " + strings.TrimPrefix(string(x.TargetPowerState), "power ")
	}
	provision := string(x.ProvisionState)
	if x.TargetProvisionState != "" {
		provision += " -> " + string(x.TargetProvisionState)
	}
	n.tell(name, power+", "+provision)
}

// sawHoldup prints the error of a node that still waits. The command would otherwise be silent about it.
func (n *stateLog) sawHoldup(name string, x *client.Node) {
	if x.ProvisionState.Row().Wait && x.LastError != "" {
		n.tell(name, x.LastError)
	}
}
