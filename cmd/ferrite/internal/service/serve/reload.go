// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"crypto/tls"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/httpapi/policy"
	"ferrite/internal/config"
)

// reloader reloads the settings on SIGHUP.
type reloader struct {
	cmd     *cobra.Command
	version string
	log     *slog.Logger
	level   *slog.LevelVar
	certs   map[string]*settings.Watched[*tls.Certificate] // of the listeners, by the prefix of their settings
	started *config.Config
	mu      sync.Mutex // guards current, which only reload writes
	current *config.Config
	take    func(conductor.Config) error
	limit   func(time.Duration) // receives the current graceful_shutdown_timeout; may be nil

	policy policy.Files // those in force
}

// follow makes a listener show the certificate whose files the latest reload has named, if it was started with files.
func (r *reloader) follow(prefix string, listener *tls.Config) error {
	file := r.started.String(prefix + "_cert")
	if file == "" {
		return nil
	}
	pair, err := settings.NewCertificate(prefix, file, r.started.String(prefix+"_key"))
	if err != nil {
		return err
	}
	if r.certs == nil {
		r.certs = map[string]*settings.Watched[*tls.Certificate]{}
	}
	r.certs[prefix], listener.GetCertificate = pair, settings.GetCertificate(pair)
	return nil
}

// reload reads all sources again. Nothing changes unless everything is valid.
func (r *reloader) reload() {
	var cfg conductor.Config
	next, err := settings.Load(r.cmd)
	if err == nil {
		cfg, err = settings.Conductor(next, r.version) // reads and checks the files too
	}
	if err == nil {
		err = r.takeWithPolicy(next, cfg)
	}
	if err != nil {
		r.log.Error("reload: the old configuration stays in force", "error", ui.OneLine(err))
		return
	}
	for prefix, pair := range r.certs {
		if next.String(prefix+"_cert") == "" {
			continue
		}
		if err := pair.Use(next.String(prefix+"_cert"), next.String(prefix+"_key")); err != nil {
			r.log.Error("reload: the old certificate stays in force", "error", ui.OneLine(err))
		}
	}
	setLevel(r.level, next)
	if r.limit != nil {
		r.limit(cfg.DrainTimeout)
	}
	live, _ := config.Changed(r.current, next)
	_, restart := config.Changed(r.started, next)
	r.mu.Lock()
	r.current = next
	r.mu.Unlock()
	if len(restart) > 0 {
		r.log.Warn("reload: some settings have changed that a running conductor cannot apply; restart it", "settings", strings.Join(restart, ", "))
	}
	r.log.Info("reloaded", "changed", strings.Join(live, ", "))
}

// given returns the settings that were set at the last reload.
func (r *reloader) given() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.current.AllGiven()
}

// setLevel sets log_level.
func setLevel(v *slog.LevelVar, s *config.Config) {
	var level slog.Level
	_ = level.UnmarshalText([]byte(s.String("log_level"))) // checked by package config
	v.Set(level)
}
