// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/prometheus/procfs"

	"ferrite/client"
	"ferrite/internal/host/launch"
)

const (
	startLimit   = 3 * time.Minute
	restoreEvent = "baremetal.node.console_restore.end"
)

// Purpose is the measurement for which a product is set up.
type Purpose int

// The purposes. Each is named after its method of Fleet.
const (
	ForWatch    Purpose = iota // one conductor
	ForRate                    // it can read without a pause, on all cores
	ForTakeover                // three conductors, which send notifications
)

// Setup is what a product is started with.
type Setup struct {
	Dir      string // an empty folder for its data and logs
	Purpose  Purpose
	Interval time.Duration // of the power sync; ForRate has its own
}

// IsCluster reports whether the product must survive the loss of a conductor.
func (s Setup) IsCluster() bool { return s.Purpose == ForTakeover }

func (s Setup) firstInterval() time.Duration {
	if s.Purpose == ForRate {
		return time.Hour // a sweep without a pause would make enrolling take minutes
	}
	return s.Interval
}

func (s Setup) conductors() int {
	if s.IsCluster() {
		return 3
	}
	return 1
}

// Service is an endpoint of Ironic's API.
type Service struct {
	url     string
	pids    []int // their CPU and memory count
	foreign bool  // somebody else has started it, so it outlives the turn

	// A foreign service has none of these.
	processes map[string]*launch.Process         // by name; a conductor has the name that its nodes show
	victim    string                             // the conductor to kill, which does not serve url
	restores  func(context.Context) (int, error) // counts the notifications of restoreEvent

	// speedUp ends the pauses of a power sync ForRate. It calls allRead, which waits until each node has been read.
	speedUp func(ctx context.Context, allRead func() error) error

	refetches int // how often it fetches a Redfish system again within one reading
}

// Running returns a service that somebody else has started. Without pids, its CPU and memory are not measured.
func Running(endpoint string, pids []int) (*Service, error) {
	u, err := url.Parse(endpoint)
	isPlainHTTP := err == nil && u.Scheme == "http" && u.User == nil
	if !isPlainHTTP || !isLoopback(u.Hostname()) {
		return nil, errors.New("the endpoint is refused: wanted a loopback address without a login, like http://127.0.0.1:6385")
	}

	for _, pid := range pids {
		p, err := procfs.NewProc(pid)
		if err == nil {
			_, err = p.ProcSMapsRollup()
		}
		if err != nil {
			return nil, fmt.Errorf("process %d cannot be measured: %w; name a running process of your own user", pid, err)
		}
	}
	return &Service{url: endpoint, pids: pids, foreign: true}, nil
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// direct uses no proxy and follows no redirect, so it stays on loopback.
var direct = &http.Client{
	Timeout:       time.Minute,
	Transport:     &http.Transport{MaxIdleConnsPerHost: Clients},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

func (s *Service) client(options ...client.Option) *client.Client {
	const version = "1.49" // the first in which a node shows its conductor
	usual := []client.Option{client.WithVersion(version), client.WithHTTPClient(direct)}
	return client.New(s.url, append(usual, options...)...)
}

// start returns the service that begin has started, or stops what it has left after an error.
func start(begin func(*Service) error) (*Service, error) {
	s := &Service{processes: map[string]*launch.Process{}}
	if err := begin(s); err != nil {
		s.Stop()
		return nil, err
	}
	return s, nil
}

// spawn adds a process, which logs to dir/name.log.
func (s *Service) spawn(dir, name string, cmd *exec.Cmd) error {
	p, err := launch.Start(cmd, filepath.Join(dir, name+".log"))
	if err != nil {
		return err
	}

	s.processes[name] = p
	s.pids = append(s.pids, p.Cmd.Process.Pid)
	return nil
}

// kill ends a process with its children, as the loss of their host would.
func (s *Service) kill(name string) {
	killGroup(s.processes[name])
	delete(s.processes, name)
}

func killGroup(p *launch.Process) {
	_ = syscall.Kill(-p.Cmd.Process.Pid, syscall.SIGKILL) // the group may have ended already
	<-p.Done
}

// await repeats a check until it passes, and gives up if one of the service's processes ends.
func (s *Service) await(ctx context.Context, limit time.Duration, check func() error) error {
	return launch.Await(ctx, limit, check, slices.Collect(maps.Values(s.processes))...)
}

// Stop ends the processes that this package has started.
func (s *Service) Stop() {
	for name := range s.processes {
		s.kill(name)
	}
}
