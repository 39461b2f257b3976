// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"
	"time"

	"ferrite/internal/ctxtime"
	"ferrite/internal/diskimage"
)

// These are the name and the file of the image that the demo installs machines from.
const (
	imageName = "tiny"
	demoImage = imageName + ".raw"
)

// These files boot the agent. The conductors have them as settings, so that the nodes which a user enrolls get an agent too.
const (
	agentKernel  = "agent.kernel"
	agentRamdisk = "agent.ramdisk"
)

// demoSiteAt is the address of the site's web server; if it is taken, one of the next ports is used.
const demoSiteAt = "127.0.0.1:6386"

// demoSite is what a site has beside its conductors: a web server with images, and one address for boot and API that outlives a conductor.
type demoSite struct {
	url    string
	server *http.Server
}

// startSite serves images, and proxies requests of machines and agents to a live conductor.
func (d *demo) startSite() error {
	var ln net.Listener
	_, _, err := useFreePort(demoSiteAt, func(address string) (err error) { // the address is printed where it is used
		ln, err = net.Listen("tcp", address)
		return err
	})
	if err != nil {
		return fmt.Errorf("the web server with images: %w", err)
	}
	mux := http.NewServeMux()
	for name, size := range map[string]int{demoImage: 1 << 20, agentKernel: 4 << 10, agentRamdisk: 4 << 10, biosFile: firmwareSize, bmcFile: firmwareSize, gpuFile: firmwareSize} {
		data := filler(name, size)
		if name == demoImage {
			data = diskimage.Sample(data)
		}
		sum := fmt.Sprintf("%x  %s\n", sha256.Sum256(data), name)
		mux.HandleFunc("GET /images/"+name, func(w http.ResponseWriter, r *http.Request) {
			http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(data))
		})
		mux.HandleFunc("GET /images/"+name+".sha256", func(w http.ResponseWriter, r *http.Request) {
			http.ServeContent(w, r, "sum.txt", time.Time{}, strings.NewReader(sum))
		})
	}
	mux.Handle("/", &httputil.ReverseProxy{
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetXForwarded() },
		Transport: anyConductor{d},
		ErrorLog:  slog.NewLogLogger(slog.DiscardHandler, slog.LevelError), // each kill breaks the answers that are under way
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, "no conductor of the demo answers: "+err.Error(), http.StatusServiceUnavailable)
		},
	})
	d.site = &demoSite{url: "http://" + ln.Addr().String(), server: &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}}
	d.site.serve(ln)
	return nil
}

// serve answers on a listener until the demo ends.
func (s *demoSite) serve(ln net.Listener) {
	go func() { _ = s.server.Serve(ln) }()
}

const firmwareSize = 4 << 10

// filler returns the content of one of the site's files, which is the same each time.
func filler(name string, size int) []byte {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8(sha256.Sum256([]byte(name))).Read(data) // never fails
	return data
}

// anyConductor sends a request to the first live conductor, and goes on to the next if that one dies or is not ready.
type anyConductor struct{ d *demo }

// handover is how long the takeover from a dead conductor may take.
const handover = 15 * time.Second

func (a anyConductor) RoundTrip(r *http.Request) (*http.Response, error) {
	var body []byte
	if r.Body != nil {
		var err error
		if body, err = io.ReadAll(r.Body); err != nil {
			return nil, err
		}
	}
	ctx := r.Context()
	end := time.Now().Add(handover)
	for attempt := 0; ; attempt++ {
		out := r.Clone(ctx)
		out.URL.Scheme, out.URL.Host, out.Body = "http", a.d.conductorFor(r.URL.Path, attempt), io.NopCloser(bytes.NewReader(body))
		res, err := http.DefaultTransport.RoundTrip(out)
		if err == nil && res.StatusCode != http.StatusServiceUnavailable || time.Now().After(end) {
			return res, err
		}
		if err == nil {
			_ = res.Body.Close()
		}
		if !ctxtime.Sleep(ctx, 100*time.Millisecond) {
			return nil, ctx.Err()
		}
	}
}

// conductorFor returns the address at which a live conductor serves a path: its API or its boot server.
func (d *demo) conductorFor(path string, attempt int) string {
	api, boot := "", d.boot
	if d.cluster == nil {
		api = strings.TrimPrefix(d.conductor.APIURL(), "http://")
	} else {
		m := d.cluster.members[0]
		if l := d.cluster.living(); len(l) > 0 {
			m = l[attempt%len(l)]
		}
		api, boot = m.api, m.boot
	}
	if strings.HasPrefix(path, "/boot/") || strings.HasPrefix(path, "/install/") {
		return boot
	}
	return api
}

func (s *demoSite) image(name string) string { return s.url + "/images/" + name }

func (s *demoSite) end() {
	if s == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	if s.server.Shutdown(ctx) != nil {
		_ = s.server.Close()
	}
}
