// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"
)

// Call is one request in the cloud's log.
type Call struct {
	Seq     int       // its position in the log, from 1
	Time    time.Time // when it arrived
	Service string
	Method  string
	Path    string // below the version: "ports/4c1f..."
	Route   string // the method and the pattern of the path: "PUT ports/{id}"
	Query   url.Values
	Header  http.Header // without tokens
	Body    []byte

	User, Project string // of a valid X-Auth-Token
	ServiceUser   string // of a valid X-Service-Token
	Status        int    // of the service's answer, also if that was lost; 0 while the call has not been handled
}

// Write reports whether the call asks to change a resource. A sign-in does not.
func (c Call) Write() bool {
	return c.Method != http.MethodGet && c.Method != http.MethodHead && c.Service != Keystone
}

// Calls returns the calls to a service, or to all for "", in the order of their arrival. With routes, it returns only those.
func (c *Cloud) Calls(service string, routes ...string) []Call {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []Call
	for _, call := range c.calls {
		if (service == "" || call.Service == service) && (len(routes) == 0 || slices.Contains(routes, call.Route)) {
			out = append(out, *call)
		}
	}
	return out
}

// Count returns how many calls Calls would return.
func (c *Cloud) Count(service string, routes ...string) int { return len(c.Calls(service, routes...)) }

// Writes returns the calls that asked to change a resource of a service, or of all for "".
func (c *Cloud) Writes(service string) []Call {
	return slices.DeleteFunc(c.Calls(service), func(call Call) bool { return !call.Write() })
}

// Hook sees a call, and may block or use the cloud. Its context ends when the caller has gone or the cloud is closed.
// If it returns false, the connection is broken at that point.
type Hook func(ctx context.Context, call Call) (proceed bool)

// Before sets the hook that runs before each call takes effect, and before faults are chosen. Nil removes it.
func (c *Cloud) Before(h Hook) { c.locked(func() { c.before = h }) }

// After sets the hook that runs between each call's effect and its answer. Nil removes it.
func (c *Cloud) After(h Hook) { c.locked(func() { c.after = h }) }

// Always is the value of Fault.Times for a fault that lasts until it is removed.
const Always = -1

// Fault says which calls go wrong, and how. An empty condition matches all calls.
type Fault struct {
	Service string
	Route   string          // "PUT ports/{id}"
	Match   func(Call) bool // runs without the cloud's lock, and possibly for several calls at a time
	Skip    int             // matching calls that pass first
	Times   int             // calls that are hit; 0 means one

	// Status is the answer, in the service's format for errors. The call has no effect, unless Lost or Late is set: then it is a
	// proxy's page, if Type is empty.
	Status        int
	Type, Message string
	Header        http.Header     // of that answer, such as Retry-After
	Delay         time.Duration   // passes before the effect, which takes place even if the caller has gone by then
	Hang          bool            // no effect and no answer, until the caller gives up
	Lost          bool            // the call takes effect; then the connection breaks, or Status is answered, as by a proxy
	Late          <-chan struct{} // the connection breaks at once, or Status is answered; the call takes effect when this is closed
	Cut           int             // the connection breaks after this many bytes of the answer's body
	FailBinding   bool            // Neutron answers with success, and the port has binding:vif_type binding_failed
	PageSize      int             // Neutron's list has at most this length, and links to the next page
}

// fault is a Fault with the number of calls that have matched it.
type fault struct {
	Fault
	seen int
}

// Inject adds a fault, and returns the function that removes it. A call is hit by the first fault that applies to it.
func (c *Cloud) Inject(f Fault) (remove func()) {
	added := &fault{Fault: f}
	c.locked(func() { c.faults = append(c.faults, added) })
	return func() {
		c.locked(func() { c.faults = slices.DeleteFunc(c.faults, func(f *fault) bool { return f == added }) })
	}
}

func (c *Cloud) faultFor(call Call) Fault {
	var faults []*fault
	c.locked(func() { faults = slices.Clone(c.faults) })
	for _, f := range faults {
		if f.Service != "" && f.Service != call.Service || f.Route != "" && f.Route != call.Route || f.Match != nil && !f.Match(call) {
			continue
		}
		var hit int
		c.locked(func() { f.seen++; hit = f.seen - f.Skip })
		if hit > 0 && (f.Times == Always || hit <= max(f.Times, 1)) {
			return f.Fault
		}
	}
	return Fault{}
}

// answer is the error that the fault's Status stands for.
func (f Fault) answer(s *service) answer {
	kind, message := f.Type, f.Message
	if kind == "" && (f.Lost || f.Late != nil) {
		return answer{f.Status, []byte("<h1>" + http.StatusText(f.Status) + "</h1>"), http.Header{"Content-Type": {"text/html"}}}
	}
	if kind == "" && f.Status == http.StatusPreconditionFailed {
		kind = "RevisionNumberConstraintFailed"
	} else if kind == "" {
		kind = "HTTPError"
	}
	if message == "" {
		message = "Simulated fault: " + http.StatusText(f.Status) + "."
	}
	a := s.refuse(f.Status, kind, message).encoded()
	for name, values := range f.Header {
		a.header[name] = values
	}
	return a
}
