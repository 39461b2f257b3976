// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"ferrite/cluster/routing"
	"ferrite/internal/netutil/trust"
	"ferrite/node"
	"ferrite/notify"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// Reload applies the settings that may change while the conductor runs: notifications, the power sync and the rules of operations, the
// limits and the policy files of the API, the certificates between conductors, the trusted authorities, and the cluster keys in their file.
// The rest is ignored. On an error the old configuration stays in force.
func (c *Conductor) Reload(next Config) error {
	e := &notify.Encoder{Host: c.cfg.Name, Level: next.NotificationLevel, Format: next.NotificationFormat, Topics: next.Topics}
	if err := e.Check(); err != nil {
		return err
	}
	if err := c.reloadKeys(); err != nil {
		return err
	}
	if s := c.front.Load(); s != nil {
		if err := s.Update(next.APILimits); err != nil {
			return err
		}
		if err := c.reloadPolicy(next); err != nil {
			return err
		}
	}
	if x := next.Cluster; x != nil && x.TLS != nil && c.speaksTLS() {
		c.secured.Store(&x.TLS)
	}
	if routing.DriversOf(&next.Policy).Encode() != c.announcedDrivers() { // the next start will apply that
		c.warnOfLastWatch()
	}
	trust.Reload()
	c.encoder.inner.Store(e)
	next.SubnetTopic, next.EventFormat = next.subnetTopic(), next.NotificationFormat
	c.fleet.Update(next.Settings)
	return nil
}

// liveEncoder is an encoder that can be exchanged between two notices.
type liveEncoder struct {
	inner atomic.Pointer[notify.Encoder]
}

// Encode calls the current encoder.
func (l *liveEncoder) Encode(n node.Notice) ([]notify.Message, error) {
	return l.inner.Load().Encode(n)
}

// Alive reports whether this conductor works: a log write returns and the API responds, both before ctx ends. A refused write (a full
// disk, where reads still work) passes; a hanging one fails, unless the whole disk hangs. A conductor that waits for the others skips the write.
func (c *core) Alive(ctx context.Context) error {
	if s := c.serving.Load(); s != nil {
		if err := s.writesOrWaitsForDisk(ctx); err != nil {
			return err
		}
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.cfg.apiScheme()+"localhost/healthz", nil)
	if err != nil {
		return err
	}
	// This call goes to our own address: there is no name to check a certificate against.
	t := &http.Transport{DialContext: c.dialAPI, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}
	r, err := (&http.Client{Transport: t}).Do(req)
	if err != nil {
		return fmt.Errorf("the API does not answer: %w", err)
	}
	_ = r.Body.Close()
	if r.StatusCode >= http.StatusInternalServerError && r.StatusCode != http.StatusServiceUnavailable {
		return fmt.Errorf("the API answers %s", r.Status)
	}
	return nil
}

// writes returns an error if a log write hangs.
func (c *Conductor) writes(ctx context.Context) error {
	now := []byte(time.Now().UTC().Format(time.RFC3339))
	err := persistence.NewSetting(c.store, fact.Alive.KeyOf(c.cfg.Name)).Update(ctx, func([]byte) []byte { return now })
	if err != nil && (ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded)) {
		return fmt.Errorf("the log takes no write: %w", err)
	}
	return nil
}
