// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"maps"
	"net"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"ferrite/internal/sim"
)

const maxBody = 64 << 10

type object = map[string]any

// call is a request to a BMC, which is locked while a handler runs.
type call struct {
	*BMC
	r      *http.Request
	header http.Header // of the answer
	path   string      // without a final slash
	id     string      // its last segment
	body   object      // nil = none
	upload *upload     // nil = the request pushes no image

	arrived time.Time
}

// report passes on what the request has done to the machine, now or long after its answer.
func (c *call) report(kind sim.EventKind, detail string) {
	c.s.fleet.ReportEvent(sim.Event{Machine: c.index, Kind: kind, Detail: detail, Ordered: c.arrived})
}

// restartBMC restarts the BMC because of the request.
func (c *call) restartBMC() {
	c.report(sim.BMCRestarts, "")
	c.reboot(restartTime)
	c.machine.RestartController()
}

type answer struct {
	status int
	body   object
}

var (
	done     = answer{status: http.StatusNoContent}
	notFound = failure(http.StatusNotFound, "Base.1.8.ResourceMissingAtURI", "There is no such resource.")
)

func found(o object) answer { return answer{http.StatusOK, o} }

func failure(status int, id, message string, args ...string) answer {
	return answer{status, object{"error": object{
		"code": "Base.1.8.GeneralError", "message": "See the extended information.",
		"@Message.ExtendedInfo": []object{{"MessageId": id, "Message": message, "MessageArgs": append([]string{}, args...), "Severity": "Critical"}},
	}}}
}

func badValue(name string, value any) answer {
	return failure(http.StatusBadRequest, "Base.1.8.PropertyValueNotInList", fmt.Sprintf("The value %v is not allowed for %s.", value, name), name)
}

func missing(name string) answer {
	return failure(http.StatusBadRequest, "Base.1.8.ActionParameterMissing", name+" is missing.", name)
}

func text(o object, key string) string { s, _ := o[key].(string); return s }

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	b := s.at(r.Context().Value(http.LocalAddrContextKey).(net.Addr))
	if r.Context().Value(peerKey{}) != b.peer() { // another BMC has the address now, and does not know the connection
		panic(http.ErrAbortHandler)
	}
	raw, pushed, ok := b.receive(w, r)
	if !ok {
		return
	}
	condition := b.machine.Condition()
	if condition.Dead {
		b.restart(0)
		b.hang(r)
	}
	mishap, lost := b.wire.draw(r)
	if mishap.replaces(w) {
		return
	}
	flying := b.inFlight.Add(1)
	overload := b.overload(r, int(flying))
	if overload == Forbidden {
		b.inFlight.Add(-1)
		overload.replaces(w)
		return
	}
	mishap = cmp.Or(mishap, overload)
	if mishap == Slow {
		time.Sleep(b.s.hurried(slowTime))
	}
	time.Sleep(b.answerTime(condition.Latency))
	sled := b.forward(r)
	if sled == nil {
		b.inFlight.Add(-1)
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	c := &call{BMC: sled, r: r, upload: pushed, header: w.Header(), path: strings.TrimSuffix(r.URL.Path, "/"), id: path.Base(r.URL.Path), arrived: time.Now()}
	status, body, fault := c.respond(raw, int(flying))
	b.inFlight.Add(-1)
	if status == 0 || condition.LoseReplies && c.mutates() {
		panic(http.ErrAbortHandler)
	}
	if status == http.StatusUnauthorized && lost.replaces(w) || mishap.spoils(w, r, status, body) {
		return
	}
	c.header.Set("Content-Type", "application/json")
	c.header.Set("OData-Version", "4.0")
	fault.write(w, status, body)
}

// hang stays silent while the BMC is dead, and then breaks the connection.
func (b *BMC) hang(r *http.Request) {
	for r.Context().Err() == nil && b.machine.Condition().Dead {
		time.Sleep(200 * time.Millisecond)
	}
	panic(http.ErrAbortHandler)
}

func (b *BMC) restart(away time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.reboot(away)
}

// reboot restarts the locked BMC, which forgets its sessions.
func (b *BMC) reboot(away time.Duration) {
	b.sessions, b.awayTill = nil, time.Now().Add(b.s.hurried(away))
}

func (c *call) mutates() bool {
	return c.r.Method != http.MethodGet && !strings.HasPrefix(c.path, sessions)
}

// respond returns status 0 while the BMC restarts.
func (c *call) respond(raw []byte, flying int) (status int, body []byte, fault Fault) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stats.Requests++
	c.stats.MostInFlight = max(c.stats.MostInFlight, flying)
	if c.catchUp(); time.Now().Before(c.awayTill) {
		return 0, nil, ""
	}
	a := c.admit(raw)
	if a.body != nil {
		body, _ = json.Marshal(a.body) // plain values
	}
	if location := c.header.Get("Location"); location != "" {
		c.header.Set("Location", string(c.prefixed([]byte(location))))
	}
	return a.status, c.prefixed(body), c.fault
}

func (c *call) admit(raw []byte) answer {
	method := c.r.Method
	public := method == http.MethodGet && (c.path == root || c.path == "/redfish") || method == http.MethodPost && c.path == sessions
	switch {
	case c.fault == Redirects && method == http.MethodGet && !strings.HasSuffix(c.r.URL.Path, "/"):
		c.header.Set("Location", strings.TrimSuffix(c.s.URL(c.index)+c.path+"/?"+c.r.URL.RawQuery, "?"))
		return answer{status: http.StatusPermanentRedirect}
	case c.fault == Busy && c.stats.Requests%3 == 0:
		return failure(http.StatusServiceUnavailable, "IDRAC.2.8.SYS518", "The data sources are not available yet.")
	case !public && !c.authenticated():
		return failure(http.StatusUnauthorized, "Base.1.8.NoValidSession", "There is no valid session.")
	}
	if refusal, refuses := c.demand(); refuses && !public {
		return refusal
	}
	if c.mutates() {
		c.stats.Mutations++
		shown := string(raw)
		if c.upload != nil {
			shown = c.upload.String()
		}
		c.stats.Log = append(last(c.stats.Log, 63), strings.TrimSpace(fmt.Sprintf("%s %s %.1000s", method, c.r.URL.Path, shown)))
		c.s.fleet.Report(c.index, sim.Commanded, c.stats.Log[len(c.stats.Log)-1])
	}
	switch {
	case c.upload != nil:
	case len(raw) > 0 && json.Unmarshal(raw, &c.body) != nil:
		return failure(http.StatusBadRequest, "Base.1.8.MalformedJSON", "The body is not a JSON object.")
	case method == http.MethodPost && c.emptyBody && c.body == nil:
		return failure(http.StatusUnsupportedMediaType, "Base.1.8.MalformedJSON", "The request needs a JSON body.")
	}
	return c.dispatch()
}

func (c *call) dispatch() answer {
	methods := c.s.routes[c.vendor].find(c.path)
	if methods == nil || !c.offers(c.path) {
		return notFound
	}
	c.header.Set("Allow", strings.Join(slices.Sorted(maps.Keys(methods)), ", "))
	handle, sent := methods[c.r.Method], c.r.Header.Get("If-Match")
	switch {
	case handle == nil:
		return failure(http.StatusMethodNotAllowed, "Base.1.8.OperationNotAllowed", "The method is not allowed here.")
	case c.r.Method == http.MethodGet:
		return c.expand(c.present(c.distort(handle(c))))
	case c.r.Method != http.MethodPatch || c.etag == "":
	case sent == "" && c.ifMatch:
		return failure(http.StatusPreconditionRequired, "Ami.1.0.PreconditionHeaderMissing", "If-Match is missing.")
	case sent != "" && sent != "*" && (c.fault == WrongETag || sent != c.etagOf(methods[http.MethodGet](c).body)):
		return failure(http.StatusPreconditionFailed, "Base.1.8.PreconditionFailed", "The ETag does not match.")
	}
	return handle(c)
}

func (c *call) etagOf(o object) string {
	body, _ := json.Marshal(o) // plain values
	return fmt.Sprintf(c.etag, crc32.ChecksumIEEE(body))
}

// present adds what every resource has, and applies $select.
func (c *call) present(a answer) answer {
	if a.status != http.StatusOK {
		return a
	}
	selected, o := c.r.URL.Query().Get("$select"), a.body
	switch {
	case selected != "" && c.fault == NoSelect:
		return failure(http.StatusBadRequest, "Base.1.8.QueryNotSupported", "Queries are not supported.")
	case selected != "":
		keys := strings.Split(selected, ",")
		maps.DeleteFunc(o, func(key string, _ any) bool { return key != "@odata.type" && !slices.Contains(keys, key) })
	default:
		if c.etag != "" {
			o["@odata.etag"] = c.etagOf(o)
			c.header.Set("ETag", text(o, "@odata.etag"))
		}
		o["Id"], o["Name"] = cmp.Or(text(o, "Id"), c.id), cmp.Or(text(o, "Name"), c.id)
	}
	o["@odata.id"] = c.r.URL.Path
	return a
}
