// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"time"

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
	mux    *http.ServeMux
	server *http.Server
}

// startSite serves the images.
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
	d.site = &demoSite{url: "http://" + ln.Addr().String(), mux: mux, server: &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}}
	d.site.serve(ln)
	return nil
}

// leadTo passes all other requests to the conductors, whose APIs and boot servers have these addresses.
func (s *demoSite) leadTo(apis, boots []string) {
	boot := newBalancer(boots)
	s.mux.Handle("/boot/", boot)
	s.mux.Handle("/install/", boot)
	s.mux.Handle("/", newBalancer(apis))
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
