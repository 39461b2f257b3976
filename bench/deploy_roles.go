// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"ferrite/cluster/conductor"
	"ferrite/internal/diskimage"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
)

// installs configures a conductor for deployments: machines boot from it, one image is kernel and ramdisk, and BMCs are not throttled.
func installs(cc *conductor.Config, s setup) {
	if s.Boot == "" {
		return
	}
	cc.Boot.Listen, cc.Direct.Kernel, cc.Direct.Ramdisk, cc.IPMI.MinCommandInterval = s.Boot, s.Image, s.Image, 0
	cc.Policy.FastTrack = s.Fast
	if s.Cached {
		cc.Direct.DownloadSource = "local"
	}
	if s.Cloud != "" {
		joinCloud(cc, s.Cloud)
	}
}

// yardWorker is BMCs with machines that boot agents.
type yardWorker struct {
	simWorker
	farm *agents.Farm
	n    int
}

func newYardWorker(ctx context.Context, s setup) (role, error) {
	cfg := sim.Defaults()
	cfg.BMCs, cfg.Listen, cfg.AddressBase = s.BMCs, fmt.Sprintf("0.0.0.0:%d", s.Port), syncBase
	f, err := sim.New(cfg)
	if err != nil {
		return nil, err
	}
	a := agents.Defaults()
	a.BootURL, a.Step, a.Boot = "http://"+s.Boot, s.Step, s.BootTime
	a.Collected = realCollected
	farm, err := agents.New(a, f)
	if err != nil {
		f.Close()
		return nil, err
	}
	for i := range s.BMCs {
		farm.SetDrives(i, realDrives(i))
	}
	go func() { _ = f.Run(ctx) }()
	go func() { _ = farm.Run(ctx) }()
	return yardWorker{simWorker{f}, farm, s.BMCs}, nil
}

// do tells the addresses of the machines' network cards, their heartbeats as Seen, as Count the mutating commands that ran again,
// and as Lost the boots beyond the three of an inspection and a deployment. The request "boots" gets the number of all boots as Count instead.
func (w yardWorker) do(_ context.Context, q request) (a reply, _ error) {
	for i := range w.n {
		if q.Do == "boots" {
			a.Count += w.farm.Look(i).Boots
			continue
		}
		a.Names = append(a.Names, w.f.MAC(i))
		ledger, ran := w.farm.Look(i), map[string]bool{}
		a.Seen += ledger.Heartbeats
		a.Lost += uint64(max(ledger.Boots-3, 0))
		for _, c := range ledger.Commands {
			if ran[c.Name+c.Step] && !strings.Contains(c.Name, ".get_") {
				a.Count++
			}
			ran[c.Name+c.Step] = true
		}
	}
	return a, nil
}

func (w yardWorker) close() {
	w.farm.Close()
	w.f.Close()
}

// imageWorker is a web server that answers every request with smallImage.
type imageWorker struct {
	server *http.Server
	url    string
}

func smallImage() []byte { return diskimage.Sample([]byte(strings.Repeat("a system ", 7000))) }

func newImageWorker(context.Context, setup) (role, error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	disk := smallImage()
	server := &http.Server{ReadHeaderTimeout: 10 * time.Second, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("ETag", `"1"`) // fast track needs the ramdisk's version
		_, _ = w.Write(disk)
	})}
	go func() { _ = server.Serve(ln) }()
	return imageWorker{server, "http://" + ln.Addr().String() + "/disk.raw"}, nil
}

// do tells the image's URL.
func (w imageWorker) do(context.Context, request) (reply, error) { return reply{Text: w.url}, nil }

func (w imageWorker) close() { _ = w.server.Close() }
