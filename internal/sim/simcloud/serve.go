// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// object is a JSON object.
type object = map[string]any

// route is one call of a service. Its handler runs with the cloud's lock held.
type route struct {
	pattern string // the method and the path below the version, with {names} for variable elements: "PUT ports/{id}"
	handle  func(*request) answer
}

// request is what a handler gets.
type request struct {
	*Call
	header http.Header // with the tokens
	token  *token      // nil only for Keystone's sign-in
	args   []string    // the variable elements of the path
	fault  Fault

	rewiring rewiring // a handler sets it
}

// answer is what a handler returns.
type answer struct {
	status int
	body   any // nil, []byte with its type in header, or a value for JSON
	header http.Header
}

func reply(status int, body any) answer { return answer{status: status, body: body} }

// maxBody is the limit of oslo.middleware.
const maxBody = 114688

func readBody(r *http.Request) []byte {
	if r.Body == nil {
		return nil
	}
	body, _ := io.ReadAll(io.LimitReader(r.Body, maxBody+1)) // a body that breaks off is refused as invalid JSON
	return body
}

// serve answers a request, and returns false if the connection is to be broken instead.
func (c *Cloud) serve(w http.ResponseWriter, r *http.Request, body []byte) bool {
	kind, path, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	i := slices.IndexFunc(c.services, func(s *service) bool { return s.kind == kind })
	if i < 0 {
		http.NotFound(w, r)
		return true
	}
	s := c.services[i]
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(c.closed, cancel)()

	c.mu.Lock()
	req, handle := c.resolve(s, r, path, body)
	c.calls = append(c.calls, req.Call)
	call, before := *req.Call, c.before
	c.mu.Unlock()

	if before != nil && !before(ctx, call) {
		return false
	}
	req.fault = c.faultFor(call)
	f := req.fault
	if f.Hang {
		<-ctx.Done()
		return false
	}
	if f.Delay > 0 {
		select {
		case <-time.After(f.Delay):
		case <-c.closed.Done():
			return false
		}
	}
	if f.Late != nil {
		go func() {
			select {
			case <-f.Late:
				c.apply(req, handle)
			case <-c.closed.Done():
			}
		}()
		return f.Status != 0 && write(w, r, f.answer(s), 0)
	}

	if f.Status != 0 && !f.Lost {
		handle = func(*request) answer { return f.answer(s) }
	}
	a := c.apply(req, handle)
	c.mu.Lock()
	call, after := *req.Call, c.after
	c.mu.Unlock()
	if after != nil && !after(ctx, call) {
		return false
	}
	if f.Lost {
		return f.Status != 0 && write(w, r, f.answer(s), 0)
	}
	return write(w, r, a, f.Cut)
}

// apply runs a handler, and encodes its answer while the state cannot change. The answer is complete when the switch is configured.
func (c *Cloud) apply(req *request, handle func(*request) answer) answer {
	var a answer
	c.locked(func() { a = handle(req).encoded() })
	if failure := c.rewire(req.rewiring); failure.status != 0 {
		a = failure.encoded()
	}
	c.locked(func() { req.Status = a.status })
	return a
}

// resolve identifies the caller, and finds the handler of a request or the one that refuses it.
func (c *Cloud) resolve(s *service, r *http.Request, path string, body []byte) (*request, func(*request) answer) {
	version, below, _ := strings.Cut(strings.TrimSuffix(path, "/"), "/")
	req := &request{header: r.Header.Clone(), token: c.keystone.valid(r.Header.Get("X-Auth-Token"))}
	req.Call = &Call{Seq: len(c.calls) + 1, Time: time.Now(), Service: s.name, Method: r.Method, Query: r.URL.Query(), Header: r.Header.Clone(), Body: body}
	for _, secret := range []string{"X-Auth-Token", "X-Service-Token", "X-Subject-Token"} {
		req.Header.Del(secret)
	}
	if req.token != nil {
		req.User, req.Project = req.token.user.Name, req.token.user.Project
		if s.scoped {
			below = strings.TrimPrefix(below, req.Project+"/")
		}
	}
	second := c.keystone.valid(r.Header.Get("X-Service-Token"))
	if second != nil {
		req.ServiceUser = second.user.Name
	}
	req.Path, req.Route = below, r.Method+" "+below

	refuse := func(status int, kind, message string) func(*request) answer {
		return func(*request) answer { return s.refuse(status, kind, message) }
	}
	handle := refuse(http.StatusNotFound, "HTTPNotFound", "The resource could not be found.")
	switch {
	case version == "" || version == s.version && below == "":
		req.Route = r.Method + " versions"
		return req, func(*request) answer { return c.versions(s, version != "") }
	case version != s.version:
		return req, handle
	}
	for _, rt := range s.routes {
		method, pattern, _ := strings.Cut(rt.pattern, " ")
		args, ok := match(pattern, below)
		if ok && method == r.Method {
			req.Route, req.args, handle = rt.pattern, args, rt.handle
			break
		} else if ok {
			handle = refuse(http.StatusMethodNotAllowed, "HTTPMethodNotAllowed", "The method "+r.Method+" is not allowed for this resource.")
		}
	}
	switch {
	case len(body) > maxBody:
		handle = refuse(http.StatusRequestEntityTooLarge, "HTTPRequestEntityTooLarge", "Request is too large.")
	case req.Route == signIn && s.name == Keystone:
	case req.token == nil, second == nil && r.Header.Get("X-Service-Token") != "", !req.token.allows(s, r.Method, "/"+path) && second == nil:
		handle = func(*request) answer { return unauthorized() }
	case !req.admitted():
		handle = refuse(http.StatusForbidden, "PolicyNotAuthorized", "The policy does not allow "+req.Route+".")
	}
	return req, handle
}

// match compares a path with a pattern, and returns its variable elements.
func match(pattern, path string) (args []string, ok bool) {
	want, got := strings.Split(pattern, "/"), strings.Split(path, "/")
	for i, w := range want {
		switch {
		case i >= len(got):
			return nil, false
		case w == "**":
			return args, true
		case w == "*" || strings.HasPrefix(w, "{"):
			args = append(args, got[i])
		case w != got[i]:
			return nil, false
		}
	}
	return args, len(want) == len(got)
}

// versions is the document for discovery.
func (c *Cloud) versions(s *service, one bool) answer {
	v := object{"id": s.version, "status": "CURRENT", "links": []object{{"rel": "self", "href": c.url + "/" + s.kind + "/" + s.version + "/"}}}
	if s.name == Keystone {
		v["id"], v["status"] = "v3.14", "stable"
	}
	switch {
	case one:
		return reply(http.StatusOK, object{"version": v})
	case s.name == Keystone:
		return reply(http.StatusMultipleChoices, object{"versions": object{"values": []object{v}}})
	case s.name == Neutron:
		return reply(http.StatusOK, object{"versions": []object{v}})
	}
	return reply(http.StatusMultipleChoices, object{"versions": []object{v}})
}

// encoded returns the answer with its body as bytes.
func (a answer) encoded() answer {
	if _, done := a.body.([]byte); done || a.body == nil {
		return a
	}
	text, err := json.Marshal(a.body)
	if err != nil {
		panic("simcloud: an answer cannot be encoded: " + err.Error())
	}
	header := http.Header{"Content-Type": {"application/json"}}
	maps.Copy(header, a.header)
	return answer{a.status, text, header}
}

// write sends an answer. If cut is above zero, it sends only that many bytes of a longer body, and returns false.
func write(w http.ResponseWriter, r *http.Request, a answer, cut int) bool {
	a = a.encoded()
	maps.Copy(w.Header(), a.header)
	body, _ := a.body.([]byte)
	if len(body) > 0 {
		w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	}
	w.WriteHeader(a.status)
	if r.Method == http.MethodHead {
		return true
	}
	// A write fails when the caller has gone, which is no concern of the cloud.
	if cut > 0 && cut < len(body) {
		_, _ = w.Write(body[:cut])
		_ = http.NewResponseController(w).Flush()
		return false
	}
	_, _ = w.Write(body)
	return true
}
