// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
)

// Mishap is what happens to one request; "" = nothing.
type Mishap string

// The mishaps. The BMC acts on the request only in the last five.
const (
	Unavailable  Mishap = "503"
	ServerError  Mishap = "500"
	NotReady     Mishap = "not-ready" // 400, as from an iLO during POST
	Unauthorized Mishap = "401"
	CutRejection Mishap = "cut-401" // in chunks, and the connection closes before the last, as from an iDRAC 8
	Forbidden    Mishap = "403"
	LoginPage    Mishap = "login-page" // 200 with HTML
	HangsUp      Mishap = "hang-up"

	LosesAnswer  Mishap = "lose-answer"
	NeverAnswers Mishap = "never-answer" // until the client leaves
	FailsAfter   Mishap = "500-after"
	Slow         Mishap = "slow"     // the BMC works on it for 25 s, even if the client leaves
	OddHead      Mishap = "odd-head" // a folded line, spaces before colons, Transfer-Encoding identity
)

var mishaps = []Mishap{
	"", Unavailable, ServerError, NotReady, Unauthorized, CutRejection, Forbidden, LoginPage, HangsUp, LosesAnswer, NeverAnswers, FailsAfter, Slow, OddHead,
}

// wireChange is the part of PUT /bmcs/{i}/redfish that sets them; nil = as before.
type wireChange struct {
	Mishaps   *[]Mishap  `json:"mishaps"` // one for each request, and then from the start
	Forget    *Mishap    `json:"forget_sessions"`
	Handshake *Handshake `json:"handshake"`
}

func (c wireChange) validate() error {
	var named []Mishap
	if c.Mishaps != nil {
		named = *c.Mishaps
	}
	if c.Forget != nil {
		named = append(slices.Clip(named), *c.Forget)
	}
	for _, m := range named {
		if !slices.Contains(mishaps, m) {
			return fmt.Errorf("a mishap is %q: wanted one of %q", m, mishaps)
		}
	}
	if c.Handshake != nil && !slices.Contains(handshakes, *c.Handshake) {
		return fmt.Errorf("handshake is %q: wanted one of %q", *c.Handshake, handshakes)
	}
	return nil
}

func (c wireChange) apply(b *BMC) {
	if c.Mishaps != nil {
		var rest []Mishap
		b.SetMishaps(func(string, string) (next Mishap) {
			if len(rest) == 0 {
				rest = *c.Mishaps
			}
			if len(rest) > 0 {
				next, rest = rest[0], rest[1:]
			}
			return next
		})
	}
	if c.Forget != nil {
		b.ForgetSessions(*c.Forget)
	}
	if c.Handshake != nil {
		b.SetHandshake(*c.Handshake)
	}
}

// wire is how a BMC behaves below Redfish: in TLS, HTTP and sessions.
type wire struct {
	mu        sync.Mutex // guards below
	script    func(method, path string) Mishap
	lost      Mishap
	handshake Handshake
}

// SetMishaps lets script decide about each request, one at a time; nil ends that.
func (b *BMC) SetMishaps(script func(method, path string) Mishap) {
	b.wire.mu.Lock()
	defer b.wire.mu.Unlock()
	b.wire.script = script
}

// ForgetSessions ends all sessions. From now on an unknown token gets the given answer instead of a plain 401.
func (b *BMC) ForgetSessions(answer Mishap) {
	b.restart(0)
	b.wire.mu.Lock()
	defer b.wire.mu.Unlock()
	b.wire.lost = answer
}

// draw returns the mishap of a request, and the answer to its token if that is unknown.
func (w *wire) draw(r *http.Request) (now, lost Mishap) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.script != nil {
		now = w.script(r.Method, r.URL.Path)
	}
	if r.Header.Get("X-Auth-Token") != "" {
		lost = w.lost
	}
	return now, lost
}

// replaces answers in place of the BMC, and reports whether it has.
func (m Mishap) replaces(w http.ResponseWriter) bool {
	var a answer
	switch m {
	case Unavailable:
		a = failure(http.StatusServiceUnavailable, "Base.1.8.GeneralError", "The service is overloaded.")
	case ServerError:
		a = failure(http.StatusInternalServerError, "Base.1.8.InternalError", "Something has failed inside.")
	case NotReady:
		a = failure(http.StatusBadRequest, "iLO.2.14.ResourceNotReadyRetry", "")
	case Unauthorized:
		a = failure(http.StatusUnauthorized, "Base.1.8.NoValidSession", "There is no valid session.")
	case Forbidden:
		a = failure(http.StatusForbidden, "Base.1.8.InsufficientPrivilege", "The account may not do this.")
	case CutRejection:
		writeRaw(w, "HTTP/1.1 401 Unauthorized\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n")
		return true
	case LoginPage:
		_, _ = w.Write([]byte("<html>Log in</html>")) // the client may be gone
		return true
	case HangsUp:
		panic(http.ErrAbortHandler)
	default:
		return false
	}
	w.WriteHeader(a.status)
	_ = json.NewEncoder(w).Encode(a.body) // the client may be gone
	return true
}

// spoils damages the answer to a request that the BMC has acted on, and reports whether it has.
func (m Mishap) spoils(w http.ResponseWriter, r *http.Request, status int, body []byte) bool {
	switch m {
	case NeverAnswers:
		<-r.Context().Done()
		return HangsUp.replaces(w)
	case LosesAnswer:
		return HangsUp.replaces(w)
	case FailsAfter:
		return ServerError.replaces(w)
	case OddHead:
		head := fmt.Sprintf("HTTP/1.1 %d %s\r\nServer: one\r\n two\r\nTransfer-Encoding: identity\r\n", status, http.StatusText(status))
		for name := range w.Header() {
			head += name + " : " + w.Header().Get(name) + "\r\n"
		}
		writeRaw(w, head+"\r\n"+string(body))
		return true
	default:
		return false
	}
}

// writeRaw sends bytes past net/http, and closes the connection.
func writeRaw(w http.ResponseWriter, text string) {
	c, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	defer c.Close()
	_, _ = c.Write([]byte(text)) // the client may be gone
}
