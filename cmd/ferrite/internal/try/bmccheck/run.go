// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmccheck

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/redfish"
	redfishengine "ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/http1"
	"ferrite/cmd/ferrite/internal/try/readonly"
	"ferrite/cmd/ferrite/internal/try/recording"
	"ferrite/node"
)

// The names of the drivers.
const (
	Redfish = "redfish"
	IPMI    = "ipmi"
)

// NodeName is what the drivers' messages and the suggested enrolment call the machine.
const NodeName = "server1"

const (
	// LogoutTime is how long a check may take beyond its timeout.
	LogoutTime = 5 * time.Second
	// A person waits, and one of the two protocols is often switched off.
	retryTime = 10 * time.Second
	// One feature may take this part of the timeout, so that a resource that hangs leaves time for the others.
	featureShare = 4
)

// Options describe a check.
type Options struct {
	Drivers    []string
	DriverInfo map[string]any // for all of them
	Timeout    time.Duration
	Recorder   *recording.Recorder // nil = none
	// Progress is called before each feature, from several goroutines; nil = none.
	Progress func(driver, feature string, step, steps int)

	Program    string       // the path of a driver program, which is checked instead of Drivers
	ProgramLog *slog.Logger // gets its error output

	// These replace the network, so that tests can run on a fake clock.
	Dial   func(context.Context, netip.AddrPort) (net.Conn, error)
	Listen func() engine.Socket
}

// session is the check of one protocol.
type session struct {
	*bmc.Driver
	node     *node.Node
	features []feature
	close    func(context.Context) error
	requests atomic.Int64
	plate    node.Nameplate // once the identity is read
	report   Protocol
}

// Run checks a BMC. It returns an error only if it has sent nothing, which is a *node.Error for unusable driver_info.
func Run(ctx context.Context, o Options) ([]Protocol, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, o.Timeout, fmt.Errorf("the check has used its %s: give it a longer --timeout", o.Timeout))
	defer cancel()
	if o.Program != "" {
		return runProgram(ctx, o)
	}

	var sessions []*session
	defer func() { logOut(ctx, sessions) }()
	for _, driver := range o.Drivers {
		s, err := open(driver, o)
		if err != nil {
			return nil, err
		}
		sessions = append(sessions, s)
		if err := s.Validate(s.node); err != nil {
			return nil, err
		}
	}
	reports := make([]Protocol, len(sessions))
	var running sync.WaitGroup
	for i, s := range sessions {
		running.Go(func() { reports[i] = s.run(ctx, o) })
	}
	running.Wait()
	return reports, nil
}

// logOut also runs after an interruption, because a BMC has few sessions.
func logOut(ctx context.Context, sessions []*session) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), LogoutTime)
	defer cancel()
	var closing sync.WaitGroup
	for _, s := range sessions {
		closing.Go(func() { _ = s.close(ctx) }) // the BMC ends a session that is left
	}
	closing.Wait()
}

// open starts a driver with a conductor's default rates, behind the filter (B1).
func open(driver string, o Options) (*session, error) {
	s := &session{node: &node.Node{UUID: NodeName, Driver: driver, DriverInfo: o.DriverInfo}, report: Protocol{Driver: driver}}
	if driver == Redfish {
		s.openRedfish(o)
		return s, nil
	}
	return s, s.openIPMI(o)
}

func (s *session) openRedfish(o Options) {
	cfg := redfish.Defaults()
	cfg.Retry, cfg.Dial, cfg.Linger = retryTime, o.Dial, o.Timeout
	cfg.SensorTime = o.Timeout / featureShare / 5 // a survey takes four times this, and then still reports what it has read
	var filter readonly.Redfish
	cfg.Intercept = func(r *http1.Request, send func() (*http1.Reader, error)) error {
		return filter.Intercept(r, func() (*http1.Reader, error) {
			s.requests.Add(1)
			answer, err := send()
			o.Recorder.Redfish(r, answer, err)
			return answer, err
		})
	}
	client := redfish.New(cfg)
	s.Driver, s.close, s.features = client.Drivers()[Redfish], client.Close, s.redfishFeatures(client)
}

func (s *session) openIPMI(o Options) error {
	cfg := ipmi.Defaults()
	cfg.CommandRetryTimeout, cfg.Listen, cfg.Shards = retryTime, o.Listen, 1
	cfg.OneLogin, cfg.Logger = true, slog.New(slog.DiscardHandler)
	cfg.Intercept = func(c *engine.Call, send func() ([]byte, error)) ([]byte, error) {
		return readonly.IPMI(c, func() ([]byte, error) {
			s.requests.Add(1)
			data, err := send()
			o.Recorder.IPMI(c, data, err)
			return data, err
		})
	}
	client, err := ipmi.New(cfg)
	if err != nil {
		return err
	}
	s.Driver, s.close, s.features = client.Driver(), client.Close, s.ipmiFeatures(client)
	return nil
}

func (s *session) run(ctx context.Context, o Options) Protocol {
	for i, f := range s.features {
		if o.Progress != nil && ctx.Err() == nil {
			o.Progress(s.report.Driver, f.name, i+1, len(s.features))
		}
		found, err := try(ctx, f, o.Timeout/featureShare)
		if bmc.Denied(err) && s.triesSessions() {
			found.Problems = append(found.Problems, "If the login is right, try --set redfish_auth_type=basic.")
		}
		s.report.Findings = append(s.report.Findings, found)
		// The first feature includes the login. Without that, each further one would only wait, or try the password again.
		if i == 0 && err != nil && !errors.Is(err, errNoPowerState) {
			break
		}
	}
	s.report.Requests = int(s.requests.Load())
	return s.report
}

// triesSessions reports whether a conductor would go on with Basic after a refused login, which a check leaves to the user.
func (s *session) triesSessions() bool {
	return s.report.Driver == Redfish && s.node.DriverInfo["redfish_auth_type"] != redfishengine.AuthBasic
}

func try(ctx context.Context, f feature, limit time.Duration) (Finding, error) {
	if ctx.Err() != nil {
		return Finding{Feature: f.name, Result: NotTried, Detail: "the check has ended before"}, context.Cause(ctx)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("no result within %s: give the check a longer --timeout", limit))
	defer cancel()
	found, err := f.read(ctx)
	refusal, _ := errors.AsType[*node.Error](err)
	switch {
	case refusal != nil && refusal.Kind == node.Unsupported:
		found = Finding{Result: Absent, Problems: []string{err.Error()}}
	case err != nil && errors.Is(ctx.Err(), context.Canceled):
		found = Finding{Result: NotTried, Detail: "the check was interrupted"}
	case err != nil:
		found = Finding{Result: Failed, Problems: []string{err.Error()}}
	case found.Result == Works && len(found.Problems) > 0:
		found.Result = Partly
	}
	found.Feature, found.Problems = f.name, slices.Clone(found.Problems)
	for i, problem := range found.Problems {
		found.Problems[i] = conductorTalk.ReplaceAllString(problem, "")
	}
	return found, err
}

// conductorTalk matches the parts of the drivers' messages that are for Ironic's clients, or true only of a conductor.
var conductorTalk = regexp.MustCompile(`^Redfish exception occurred\. Error: |^Redfish connection failed for node \S+ |\. It is tried again .*`)

// Settings returns the keys of driver_info that say how to talk to a BMC.
func Settings() []string {
	own := regexp.MustCompile(`^(ipmi|redfish)_`)
	login := regexp.MustCompile(`^[a-z]+_(address|port|username|password)$`)
	keys := slices.Concat(slices.Collect(maps.Keys(ipmi.Properties())), slices.Collect(maps.Keys(redfish.Properties())))
	slices.Sort(keys)
	return slices.DeleteFunc(keys, func(key string) bool { return !own.MatchString(key) || login.MatchString(key) })
}
