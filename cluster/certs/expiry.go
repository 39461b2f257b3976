// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"time"

	"ferrite/cluster/admin"
	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence/raftstore"
)

// Expiry is the end of a certificate, by the setting that names its file.
type Expiry struct {
	Setting string
	At      time.Time
	Renews  bool // the conductor renews it, and is not overdue
}

// Expiries lists the certificates shown to peers and to API clients. Either configuration may be nil.
func Expiries(peer, api *tls.Config) (out []Expiry) {
	if peer != nil {
		if e := raftstore.ExpiryOf(peer); e.Authority {
			out = append(out, Expiry{"tls_ca", e.At, false})
		} else if !e.At.IsZero() {
			out = append(out, Expiry{"tls_cert", e.At, e.OnSchedule(time.Now())})
		}
	}
	if pair := Shown(api); pair != nil {
		shown := Mutual(*pair, x509.NewCertPool())
		if e := raftstore.ExpiryOf(shown); !e.At.IsZero() {
			out = append(out, Expiry{"api_tls_cert", e.At, e.OnSchedule(time.Now())})
		}
	}
	return out
}

// Watch logs a daily warning for each certificate that expires soon, until ctx ends.
func Watch(ctx context.Context, log *slog.Logger, expiries func() []Expiry) {
	told := reminders{}
	for {
		now := time.Now()
		for _, e := range expiries() {
			if !told.due(e, now) {
				continue
			}
			at := e.At.UTC().Format(time.DateTime)
			if e.At.Before(now) {
				log.Error("a certificate has expired, and peers that verify it refuse this conductor: renew it, no restart is needed", "setting", e.Setting, "ended", at, "see", admin.RenewPage)
			} else {
				log.Warn("a certificate expires soon: renew it, no restart is needed", "setting", e.Setting, "ends", at, "in", admin.TimeLeft(e.At.Sub(now)), "see", admin.RenewPage)
			}
		}
		if !ctxtime.Sleep(ctx, 5*time.Second) {
			return
		}
	}
}

// reminders holds the time of the last warning for each certificate.
type reminders map[Expiry]time.Time

// due reports whether a warning is due, and records it if so.
func (r reminders) due(e Expiry, now time.Time) bool {
	last, told := r[e]
	switch {
	case e.Renews, e.At.Sub(now) > admin.RenewSoon:
		return false
	case told && now.Sub(last) < 24*time.Hour && (now.Before(e.At) || last.After(e.At)):
		return false
	}
	r[e] = now
	return true
}
