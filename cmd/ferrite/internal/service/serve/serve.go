// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package serve

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/cmd/ferrite/internal/service/sdnotify"
	"ferrite/internal/text/textfile"
	"ferrite/persistence/datadir"
)

// New returns the command "ferrite serve".
func New(env *cmdutil.Env) *cobra.Command {
	c := &cobra.Command{
		Use: "serve", Short: "Run a conductor", Args: cmdutil.NoArgs,
		Long: `Run a conductor until SIGTERM or SIGINT. "ferrite cluster init" writes the settings of a new cluster.

Every setting is a flag, an environment variable (FERRITE_ and the flag's name in capitals with underscores) and a key
of the files that --config names, YAML or Ironic's own INI; flags override the environment, and both the files. Ironic's
options keep their names; a group other than conductor is a prefix: --ipmi-min-command-interval,
FERRITE_IPMI_MIN_COMMAND_INTERVAL, ipmi.min_command_interval. Durations are like 2s, 500ms or plain seconds. Settings that
have no effect here are accepted and explained ("ferrite config show --effective").

At SIGTERM /readyz turns 503 at once, requests are served for another second, running operations reach a safe point,
BMC sessions are closed, and the exit code is 0. A second signal ends the process at once.

SIGHUP reloads the settings: log level, notifications, certificates, power sync, operation settings, API limits, policy
files and the keys in --cluster-key-file. A warning names changes that need a restart, and a bad file changes nothing.
Certificates and the htpasswd file are reread whenever they change.`,
		Example: "  ferrite serve --data-dir /var/lib/ferrite\n" +
			"  ferrite serve --config /etc/ferrite/ferrite.yaml --sync-power-state-interval 30s\n" +
			"  ferrite serve --api-listen 0.0.0.0:6385 --auth-strategy http_basic --htpasswd-file users --api-tls-cert tls.crt --api-tls-key tls.key\n" +
			"  ferrite serve --data-dir /var/lib/ferrite --join https://10.0.0.1:6385 --token TOKEN\n" +
			"  FERRITE_NOTIFICATION_LEVEL=info ferrite serve --nats-url nats://nats.example:4222",
		RunE: func(c *cobra.Command, _ []string) error {
			if wantsAllHelp(c) {
				return c.Help()
			}
			return serve(c, env)
		},
	}
	settings.Bind(c)
	c.Flags().Bool(helpAllFlag, false, "help with every setting")
	c.SetUsageFunc(usage)
	return c
}

func serve(c *cobra.Command, env *cmdutil.Env) (err error) {
	if err := joinByToken(c); err != nil {
		return err
	}
	s, err := settings.Load(c)
	if err != nil {
		return err
	}
	if err := settings.CheckConfirmed(c, s); err != nil {
		return err
	}
	if err := s.CheckDemands(); err != nil {
		return cmdutil.Usage(err)
	}
	cfg, err := settings.Conductor(s, env.Version)
	if err != nil {
		return err
	}
	files, err := settings.CheckFiles(s)
	if err != nil {
		return err
	}
	level := &slog.LevelVar{}
	output := openOutput(s, level)
	defer func() { closeOutput(output, err) }()
	log := slog.New(output.Handler())
	slog.SetDefault(log) // for libraries that log without being asked
	cfg.Logger, cfg.LogOutput = log, output
	for _, what := range s.Taken() {
		log.Info("Ironic's option " + what)
	}
	for _, note := range s.Notes() {
		log.Warn("a setting is accepted, but " + note)
	}
	for _, what := range slices.Concat(s.Unenforced(), s.Differences(), settings.BrokerWarnings(s)) {
		log.Warn(what)
	}
	logPolicy(log, s, cfg.Keystone.PolicyFiles)
	for _, gap := range s.Gaps() {
		log.Warn(gap.Problem + `; "ferrite config check" prints the lines to add`)
	}
	for _, f := range files {
		textfile.Tell(log, f.Setting, f.File, f.Remarks)
	}
	ctx := c.Context()
	cfg.Restart, cfg.Exit = restarter(ctx, log, output), exiter(output)
	hangups := make(chan struct{}, 1) // one pending signal is enough: its reload reads the newest file
	hangup := func() {
		select {
		case hangups <- struct{}{}:
		default:
		}
	}
	env.OnHangup.Store(&hangup)
	defer env.OnHangup.Store(nil)
	re := &reloader{cmd: c, version: env.Version, log: log, level: level, started: s, current: s, policy: cfg.Keystone.PolicyFiles}
	if cfg.Cluster != nil {
		cfg.Cluster.Marks = uint8(datadir.AllMarks)
		cfg.Cluster.Entering = func() error { return settings.Enter(s) }
	}
	if s.Bool("allow_join") {
		cfg.Cluster.Inherited = re.given
	}
	for prefix, listener := range map[string]*tls.Config{"api_tls": cfg.APITLS, "boot_tls": cfg.Boot.TLS.Own} {
		if err := re.follow(prefix, listener); err != nil {
			return cmdutil.Usage(err)
		}
	}
	feed, hungry := context.WithCancel(context.Background())
	defer hungry()
	var begun sync.Once
	watch := func(run conductor.Liveness) {
		begun.Do(func() { go sdnotify.FeedWatchdog(feed, log, sdnotify.WatchdogInterval(), run.Alive) })
	}
	cfg.Waiting = func(run conductor.Liveness, missing string) {
		sdnotify.Report(log, sdnotify.Ready, "STATUS=waits for "+missing) // it responds, and may be waiting for hosts that start after this one
		watch(run)
	}
	if err := settings.MarkNewFolder(c, s); err != nil {
		log.Warn("the next start may ask for --accept-ironic-options", "error", err)
	}
	run, err := conductor.Start(ctx, cfg)
	if err != nil {
		if ctx.Err() != nil {
			return nil // stopped during startup
		}
		return err
	}
	if err := settings.MarkFolder(s); err != nil {
		log.Warn("the next start may ask for --accept-ironic-options", "error", err)
	}
	log.Info("ready", "api", run.APIURL(), "nats", cmdutil.WithoutPassword(run.NATSURL()), "data_dir", cfg.DataDir, "name", cfg.Name, "version", env.Version, "pid", os.Getpid(), "dashboard", run.APIURL()+"/ui/")
	re.take, re.limit = run.Reload, func(d time.Duration) { cfg.DrainTimeout = d }
	sdnotify.Report(log, sdnotify.Ready, "STATUS=API at "+run.APIURL())
	watch(run)
	var failed error
	for running := true; running; {
		select {
		case <-hangups:
			re.reload()
			continue
		case <-ctx.Done():
			log.Info("ending: requests are still served for a moment, then operations reach a safe point", "limit", limitText(cfg.DrainTimeout))
		case failed = <-run.Failed():
			log.Error("ending, because a part has failed", "error", failed)
		}
		running = false
	}
	hungry() // from here systemd's TimeoutStopSec is the limit
	sdnotify.Report(log, sdnotify.Stopping)
	if err := shutdown(run, cfg); err != nil {
		return errors.Join(failed, err)
	}
	if failed == nil {
		log.Info("ended")
	}
	return failed
}

// shutdown ends a conductor within graceful_shutdown_timeout; 0 is no limit, as in Ironic.
func shutdown(run *conductor.Conductor, cfg conductor.Config) error {
	ctx := context.Background()
	if cfg.DrainTimeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, cfg.ServeOn+cfg.DrainTimeout)
		defer cancel()
	}
	if err := run.Shutdown(ctx); err != nil {
		return fmt.Errorf("the shutdown was not clean: %w", err)
	}
	return nil
}

func limitText(d time.Duration) string {
	if d == 0 {
		return "none"
	}
	return d.String()
}
