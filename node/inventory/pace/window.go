// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package pace

import (
	"cmp"
	"sync"
	"time"

	"ferrite/node"
)

// A machine's load time runs from its request for the ramdisk to its agent's lookup. So it leaves out the minutes of the firmware.
const (
	quickLoad = 150 * time.Second // the kernel and the agent need a part of that to start
	slowLoad  = 5 * time.Minute
)

// Bounds of a Window, in machines for each conductor.
const (
	WidestBooting = 1024
	MostWriting   = 256 // of an image at once; the window shrinks while there are more
)

// Window is the window of machines that boot a ramdisk. It follows how fast ramdisks and images are delivered.
type Window struct {
	conductors func() int

	mu       sync.Mutex    // guards the fields below
	places   float64       // at least Usual
	quickest time.Duration // of all load times; 0 = none is known
	writing  int           // machines that write their images
}

// NewWindow returns a window that begins with some places. conductors counts those that serve ramdisks now.
func NewWindow(places int, conductors func() int) *Window {
	return &Window{places: float64(places), conductors: conductors}
}

// Places returns how many machines may hold a place now.
func (w *Window) Places() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return int(w.places)
}

// Delivery is one machine's way through a Window. Its methods are called by one goroutine at a time.
type Delivery struct {
	Window *Window // nil = the machine's window is fixed

	boots, writes, wrote bool
	load                 time.Duration // 0 = unknown, or it has been counted
	loadsSince           time.Time     // of the request for the ramdisk; zero = there was none, or the lookup has followed
}

// Saw takes a version of the node from during its operation.
func (d *Delivery) Saw(n *node.Node) {
	op := cmp.Or(n.Paused, n.Intent)
	if d.Window == nil || op == nil {
		return
	}
	hasLookedUp := op.Seen.Stage == node.BootLookup
	if d.boots && hasLookedUp { // after a takeover, an earlier lookup has been counted already
		d.load = n.AgentStart
	}
	d.boots = !hasLookedUp
	if op.Seen.Stage != node.BootRamdisk {
		d.loadsSince = time.Time{}
	} else if d.loadsSince.IsZero() {
		d.loadsSince = time.Now()
	}
	d.setWrites(node.Text(n.DeployStep["step"]) == "write_image")
	if erases(n.ProvisionState, n.CleanStep) {
		d.End()
	}
}

// End moves the window when the machine gives up its place, because only then is it known what its image has met.
func (d *Delivery) End() {
	d.setWrites(false)
	if d.load > 0 {
		d.Window.move(d.load, d.wrote)
		d.load = 0
	} else if !d.loadsSince.IsZero() && time.Since(d.loadsSince) > slowLoad {
		d.Window.narrow()
	}
	d.loadsSince = time.Time{}
}

func (d *Delivery) setWrites(writes bool) {
	if d.writes == writes {
		return
	}
	d.writes, d.wrote = writes, true

	w := d.Window
	w.mu.Lock()
	defer w.mu.Unlock()
	if writes {
		w.writing++
	} else {
		w.writing--
	}
}

// narrow takes a machine that has waited in vain for its ramdisk. If another server sends that, all machines of a window may time out
// together, and no load time would keep the next ones from doing the same.
func (w *Window) narrow() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.places = max(Usual, w.places-0.5)
}

// move takes the load time of a machine that leaves. The effect shows only after the next machines' firmware, so there is a range in
// which nothing changes, and even a full link gets a new machine for every second one: it would otherwise run empty later.
func (w *Window) move(load time.Duration, wrote bool) {
	conductors := max(w.conductors(), 1)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.quickest = min(cmp.Or(w.quickest, load), load)
	isSlow := load > slowLoad && load > 2*w.quickest // if all machines take as long, the link is not to blame
	mostWriting := MostWriting * conductors
	switch {
	case isSlow, w.writing > mostWriting:
		w.places -= 0.5
	case load >= quickLoad, w.writing > mostWriting*3/4:
	case wrote: // a machine that has started cannot be kept from writing, so the bound is approached slowly
		w.places += 0.25
	default:
		w.places++
	}
	w.places = max(Usual, min(w.places, float64(min(WidestBooting*conductors, Most))))
}
