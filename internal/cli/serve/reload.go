// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"crypto/tls"
	"io"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"ferrite/conductor"
	"ferrite/internal/cli/settings"
	"ferrite/internal/cli/ui"
	"ferrite/internal/config"
)

// reloader reloads the settings on SIGHUP.
type reloader struct {
	cmd     *cobra.Command
	version string
	log     *slog.Logger
	level   *slog.LevelVar
	certs   *settings.Watched[*tls.Certificate] // of the API; nil = no TLS
	started *config.Config
	mu      sync.Mutex // guards current, which only reload writes
	current *config.Config
	take    func(conductor.Config) error
	limit   func(time.Duration) // receives the current graceful_shutdown_timeout; may be nil
}

// reload reads all sources again. Nothing changes unless everything is valid.
func (r *reloader) reload() {
	var cfg conductor.Config
	next, err := settings.Load(r.cmd)
	if err == nil {
		cfg, err = settings.Conductor(next, r.version) // reads and checks the files too
	}
	if err == nil {
		err = r.take(cfg)
	}
	if err != nil {
		r.log.Error("reload: the old configuration stays in force", "error", ui.OneLine(err))
		return
	}
	if r.certs != nil && next.String("api_tls_cert") != "" {
		if err := r.certs.Use(next.String("api_tls_cert"), next.String("api_tls_key")); err != nil {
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
		r.log.Warn("reload: some settings have changed that a running conductor cannot take; restart it", "settings", strings.Join(restart, ", "))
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

// logSettings makes the logger that the settings ask for.
func logSettings(s *config.Config, w io.Writer, level *slog.LevelVar) *slog.Logger {
	setLevel(level, s)
	switch s.String("log_format") {
	case "json":
		return slog.New(slog.NewJSONHandler(w, &slog.HandlerOptions{Level: level}))
	case "text":
		return slog.New(ui.NewTextHandler(w, level, ui.PaletteFor(w)))
	default:
		return ui.NewLogger(w, level)
	}
}
