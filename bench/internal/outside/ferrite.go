// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"ferrite/client"
	"ferrite/cluster/clusterkey"
	"ferrite/internal/host/launch"
)

// FerriteRateInterval asks for more readings than a conductor can make.
const FerriteRateInterval = 50 * time.Millisecond

// NoRateLimits lifts the limits with which Ferrite protects real BMCs.
const NoRateLimits = `
ipmi: {rate: 0, subnet_rate: 0, handshake_rate: 0}
redfish: {connect_rate: 0, subnet_connect_rate: 0}
`

// Ferrite is a binary of this product.
type Ferrite struct{ Binary string }

// Start runs conductors, and waits until they form a cluster.
func (f Ferrite) Start(ctx context.Context, setup Setup) (*Service, error) {
	return start(func(s *Service) error {
		if err := f.spawnConductors(s, setup); err != nil {
			return err
		}

		api := s.client()
		s.restores = s.replayRestores
		return s.await(ctx, startLimit, func() error { return formed(ctx, api, setup.conductors()) })
	})
}

func (f Ferrite) spawnConductors(s *Service, setup Setup) error {
	program, err := os.ReadFile(f.Binary)
	if err != nil {
		return err
	}
	binary := filepath.Join(setup.Dir, "ferrite") // a copy shares no pages with the bench, so all its memory counts
	if err := os.WriteFile(binary, program, 0o700); err != nil {
		return err
	}

	key := filepath.Join(setup.Dir, "cluster.key")
	if err := os.WriteFile(key, []byte(clusterkey.New()), 0o600); err != nil {
		return err
	}
	conductors, err := launch.Cluster(key, slices.Repeat([]string{"127.0.0.1"}, setup.conductors())...)
	if err != nil {
		return err
	}
	s.url = "http://" + conductors[0].API
	s.victim = conductors[len(conductors)-1].Name

	file := filepath.Join(setup.Dir, "ferrite.yaml")
	configure := func(interval time.Duration) error {
		return os.WriteFile(file, []byte(setup.ferriteSettings(interval)), 0o600)
	}
	if err := configure(setup.firstInterval()); err != nil {
		return err
	}
	reload := func(interval time.Duration) error {
		defer s.processes[conductors[0].Name].Signal(syscall.SIGHUP)
		return configure(interval)
	}
	s.speedUp = func(_ context.Context, allRead func() error) error {
		if err := reload(5 * time.Second); err != nil { // not at once, because a conductor that is short of CPU connects slowly
			return err
		}
		if err := allRead(); err != nil {
			return err
		}
		return reload(FerriteRateInterval)
	}

	// Ironic makes no health checks, and the first ones of a fleet would hide the cost of the power sync for minutes.
	serve := []string{"serve", "--config", file, "--force-power-state-during-sync=false", "--health-check-interval=0"}
	for _, c := range conductors {
		c.Dir = filepath.Join(setup.Dir, c.Name)
		if err := s.spawn(setup.Dir, c.Name, launch.Command(binary, slices.Concat(serve, c.Flags())...)); err != nil {
			return err
		}
	}
	return nil
}

func (s Setup) ferriteSettings(interval time.Duration) string {
	further := map[Purpose]string{ForRate: NoRateLimits, ForTakeover: "notification_level: info"}
	return fmt.Sprintf("sync_power_state_interval: %s\n%s\n", interval, further[s.Purpose])
}

func formed(ctx context.Context, api *client.Client, conductors int) error {
	status, err := api.Cluster(ctx)
	if err != nil {
		return err
	}

	voteless := func(m client.Member) bool { return m.Role != "leader" && m.Role != "voter" }
	if len(status.Members) < conductors || slices.ContainsFunc(status.Members, voteless) {
		return errors.New("the conductors have not formed a cluster")
	}
	return nil
}

// replayRestores counts in the notifications that Ferrite keeps. Those of a takeover fit into one page.
func (s *Service) replayRestores(ctx context.Context) (int, error) {
	const path = "/v1/x/notifications?from=oldest&subject=ironic_versioned_notifications.info." + restoreEvent
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url+path, nil)
	if err != nil {
		return 0, err
	}

	answer, err := direct.Do(request)
	if err != nil {
		return 0, err
	}
	defer answer.Body.Close()

	lines, err := io.ReadAll(answer.Body)
	if answer.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("GET %s: %s: %s", path, answer.Status, lines)
	}
	return bytes.Count(lines, []byte("\n")), err
}
