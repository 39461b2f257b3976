// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"sync"

	"github.com/google/uuid"

	"ferrite/cmd/ferrite/internal/try/recording"
	"ferrite/internal/sim"
)

// turns hands out the answers to each request. It may be used from any goroutine once all are added.
type turns[T any] struct {
	mu      sync.Mutex // guards the turns of answers
	answers map[string]*turn[T]
}

type turn[T any] struct {
	all        []T
	times      []int // how often each is given
	next, used int
}

func (t *turns[T]) add(request string, answer T, times int) {
	if t.answers == nil {
		t.answers = map[string]*turn[T]{}
	}
	if t.answers[request] == nil {
		t.answers[request] = &turn[T]{}
	}
	a := t.answers[request]
	a.all, a.times = append(a.all, answer), append(a.times, times)
}

func (t *turns[T]) take(request string) (answer T, recorded bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	a := t.answers[request]
	if a == nil {
		return answer, false
	}
	answer = a.all[a.next]
	a.used++
	if a.used >= a.times[a.next] {
		a.next, a.used = (a.next+1)%len(a.all), 0
	}
	return answer, true
}

// IPMI returns a fleet with the recorded BMC alone. The caller runs and closes it.
func IPMI(f *recording.File, cfg sim.Config) (*sim.Fleet, error) {
	const invalidCommand = 0xc1
	var recorded turns[[]byte]
	for _, x := range f.IPMI {
		recorded.add(string(x.Request), x.Answer, 1)
	}
	cfg.BMCs = 1
	cfg.Answer = func(netfn, lun, cmd byte, data []byte) []byte {
		if answer, ok := recorded.take(string(append([]byte{netfn | lun<<6, cmd}, data...))); ok {
			return answer
		}
		return []byte{invalidCommand}
	}
	fleet, err := sim.New(cfg)
	if err == nil {
		fleet.BMC(0).SetGUID(uuid.UUID(f.GUID))
	}
	return fleet, err
}

// Redfish returns the recorded Redfish service.
func Redfish(f *recording.File) http.Handler {
	var recorded turns[recording.Redfish]
	for _, x := range f.Redfish {
		recorded.add(x.Method+" "+x.Path, x, 1+x.Repeats)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		request := r.Method + " " + r.RequestURI
		x, ok := recorded.take(request)
		if !ok { // as a BMC that ignores queries
			withoutQuery, _, _ := strings.Cut(request, "?")
			x, ok = recorded.take(withoutQuery)
		}
		switch {
		case !ok && r.Method == http.MethodGet:
			http.Error(w, "This resource is not in the recording.", http.StatusNotFound)
		case !ok:
			http.Error(w, "A recorded machine cannot be changed.", http.StatusMethodNotAllowed)
		case x.Failure != "":
			fail(w, x.Failure)
		default:
			answer(w, x)
		}
	})
}

func answer(w http.ResponseWriter, x recording.Redfish) {
	for name, value := range x.Headers {
		w.Header().Set(name, value)
	}
	w.Header().Set("Content-Security-Policy", "sandbox") // a stranger's recording must run no script in a browser
	w.WriteHeader(x.Status)
	if x.Body == nil {
		_, _ = io.WriteString(w, x.Text) // the client may have gone
		return
	}
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(x.Body) // likewise
}

// fail does not wait, and does not just hang up either: the driver would take that for the end of an idle connection, and ask again.
func fail(w http.ResponseWriter, failure recording.Failure) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer conn.Close()
	text := "HTTP/1.1 "
	if failure == recording.Unusable {
		text = "the recorded answer was unusable\r\n"
	}
	_, _ = io.WriteString(conn, text) // the client may have gone
}
