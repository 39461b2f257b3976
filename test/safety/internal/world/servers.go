// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package world

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"time"

	"ferrite/internal/diskimage"
	"ferrite/internal/sched/ctxtime"
)

// This file has the image server, and the load balancer through which machines reach the conductors.

// mishap is what happens to an HTTP request; "" = nothing.
type mishap string

const (
	refused  mishap = "refused"  // 503
	late     mishap = "late"     // it is served after a pause
	lost     mishap = "lost"     // it is served, and the connection breaks
	repeated mishap = "repeated" // it is served once more, later
)

const lateness = 4 * time.Second

var (
	diskImage = diskimage.Sample(bytes.Repeat([]byte("a system "), 2000))
	// program stands for kernels, ramdisks and firmware. It begins like a FAT image, so that it passes for a bootloader too.
	program = fmt.Appendf(nil, "%-510s\x55\xaa a program", "FAT")
)

// Image returns the URL of a disk image and its checksum.
func (m *Machine) Image() (url, checksum string) {
	return m.File("disk.raw"), fmt.Sprintf("%x", sha256.Sum256(diskImage))
}

// File returns a URL at the image server, which has a file of every name.
func (m *Machine) File(name string) string { return m.world.images + "/" + m.UUID() + "/" + name }

func (w *World) serveImage(out http.ResponseWriter, r *http.Request) {
	content := program
	if strings.HasSuffix(r.URL.Path, ".raw") {
		content = diskImage
	}
	var fault mishap
	if m := w.named(r.URL.Path); m != nil {
		fault, _ = m.imageFault.Load().(mishap)
	}
	switch fault {
	case refused:
		out.WriteHeader(http.StatusServiceUnavailable)
		return
	case lost:
		out.Header().Set("Content-Length", fmt.Sprint(len(content)))
		_, _ = out.Write(content[:len(content)/2]) // it is cut off anyway
		_ = http.NewResponseController(out).Flush()
		panic(http.ErrAbortHandler)
	case late:
		ctxtime.Sleep(r.Context(), lateness)
	default:
	}
	http.ServeContent(out, r, "", time.Time{}, bytes.NewReader(content))
}

// backends are the URLs of the conductors.
type backends struct{ apis, boots []string }

// Balance puts conductors behind the load balancer.
func (w *World) Balance(apis, boots []string) { w.behind.Store(&backends{apis, boots}) }

var balancer = &http.Client{
	Transport:     &http.Transport{MaxIdleConnsPerHost: 64, DialContext: (&net.Dialer{Timeout: time.Second}).DialContext, ResponseHeaderTimeout: 5 * time.Second},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// Unsent reports whether an error means that no server has accepted the connection.
func Unsent(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}

func (w *World) passOn(out http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the machine has hung up
	}
	var fault mishap
	if m := w.named(r.URL.Path); m != nil && strings.HasPrefix(r.URL.Path, "/v1/") {
		fault, _ = m.apiFault.Load().(mishap)
	}
	switch fault {
	case refused:
		out.WriteHeader(http.StatusServiceUnavailable)
		return
	case late:
		time.Sleep(lateness) // also if the agent has ended by then
	case repeated:
		again := r.Clone(r.Context())
		time.AfterFunc(lateness, func() {
			if answer, err := w.forward(again, body); err == nil {
				_ = answer.Body.Close()
			}
		})
	default:
	}
	answer, err := w.forward(r, body)
	if err != nil {
		out.WriteHeader(http.StatusBadGateway)
		return
	}
	defer answer.Body.Close()
	if fault == lost {
		panic(http.ErrAbortHandler)
	}
	maps.Copy(out.Header(), answer.Header)
	out.WriteHeader(answer.StatusCode)
	_, _ = io.Copy(out, answer.Body) // the machine may have hung up
}

// forward sends a request to any conductor that accepts the connection.
func (w *World) forward(r *http.Request, body []byte) (answer *http.Response, err error) {
	all := w.behind.Load()
	if all == nil {
		return nil, errors.New("there are no conductors yet")
	}
	servers := all.boots
	if r.URL.Path == "/" || strings.HasPrefix(r.URL.Path, "/v1") {
		servers = all.apis
	}
	for _, i := range rand.Perm(len(servers)) {
		var q *http.Request
		if q, err = http.NewRequest(r.Method, servers[i]+r.URL.RequestURI(), bytes.NewReader(body)); err != nil {
			break
		}
		q.Header = r.Header.Clone()
		if answer, err = balancer.Do(q); !Unsent(err) {
			break
		}
	}
	return answer, err
}
