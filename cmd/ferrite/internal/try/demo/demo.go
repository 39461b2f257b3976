// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/config"
	"ferrite/internal/host/launch"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/redfish"
	"ferrite/notify/embedded"
)

// demoSpare is how many BMCs are left for the user to enroll.
const demoSpare = 5

// demoPause is the gap between two mutating BMC commands: simulated BMCs need none, and a deployment sends many.
const demoPause = 50 * time.Millisecond

// demoTaskPoll is the pause between two polls of a firmware update. With the default, each update would take minutes.
const demoTaskPoll = time.Second

// demoOptions are the flags of "ferrite demo".
type demoOptions struct {
	bmcs int
	// conductors that run as processes of their own; 1 = inside this one
	conductors int
	killAfter  time.Duration
	api        string
	nats       string
	sim        string
	control    string
	force      bool
	sync       time.Duration
	ends       time.Duration
}

// New returns the command "ferrite demo".
func New(env *cmdutil.Env) *cobra.Command {
	o := demoOptions{bmcs: 200, conductors: 1, api: "127.0.0.1:6385", nats: embedded.DefaultListen, sim: sim.Defaults().Listen, control: "127.0.0.1:6231", sync: 5 * time.Second}
	c := &cobra.Command{
		Use: "demo", Short: "Run a conductor with simulated machines, to play with", Args: cmdutil.NoArgs,
		Long: fmt.Sprintf(`Run a conductor with simulated machines.

The demo starts a conductor in a temporary folder, a NATS server, and simulated BMCs that speak IPMI and Redfish. Each BMC
has its own loopback address, so their shared sockets bind 0.0.0.0 and drop traffic to any other address.

It enrolls and inspects --bmcs machines (%d more are left for you), cleans one rack, installs a few machines, and prints
what to try. Any machine can be inspected and deployed; the last five of a rack speak Redfish and take firmware updates.
Ctrl-C stops everything and leaves nothing behind.

If the port of a flag is taken, the demo names the one that it uses instead. It also opens TCP ports that have no flag:
a web server with images at %s or the next free port, and any free port for each conductor's boot server and
for simulated Redfish. Several conductors also take free ports on 127.0.0.1 to talk to each other.

With --conductors 3, three processes share the machines. Keys kill one (SIGKILL) and restart it, and the status line shows
the takeover. Without a terminal, --kill-after does that once, and the status is printed every 5 s. --api-listen is then
a load balancer, so the dashboard and all commands go on working. The demo prints each conductor's own address too.

If a machine's power differs from its record, the demo updates the record. With --force-power-state-during-sync it switches
the machine back, as Ironic and "ferrite serve" do by default.`, demoSpare+demoDelivered, demoSiteAt),
		Example: "  ferrite demo\n" +
			"  ferrite demo --bmcs 1000 --for 60s\n" +
			"  ferrite demo --conductors 3\n" +
			"  ferrite demo --conductors 3 --kill-after 10s --for 30s\n" +
			"  ferrite demo --force-power-state-during-sync",
		RunE: func(c *cobra.Command, _ []string) error {
			if o.bmcs < 1 || o.bmcs > 100_000 {
				return cmdutil.Usagef("--bmcs is %d: wanted 1 to 100000", o.bmcs)
			}
			if o.sync < 100*time.Millisecond {
				return cmdutil.Usagef("--sync-power-state-interval is %s: wanted 100ms or more", o.sync)
			}
			if !onLoopback(o.api) {
				return cmdutil.Usagef("--api-listen is %q: wanted a loopback address, since the demo has no authentication", o.api)
			}
			if o.conductors < 1 || o.conductors > demoMost {
				return cmdutil.Usagef("--conductors is %d: wanted 1 to %d", o.conductors, demoMost)
			}
			if o.killAfter != 0 && (o.conductors < 2 || o.killAfter < 0) {
				return cmdutil.Usagef("--kill-after is %s with %d conductors: wanted more than 0, and at least 2", o.killAfter, o.conductors)
			}
			if o.ends < 0 {
				return cmdutil.Usagef("--for is %s: wanted 0 (until Ctrl-C) or more", o.ends)
			}
			ctx, stop := untilOutputCloses(c.Context(), os.Stdout) // "ferrite demo | head" leaves nothing behind either
			defer stop()
			d := demo{env: env, o: o, screen: newScreen(c.OutOrStdout()), colour: ui.PaletteFor(c.OutOrStdout())}
			return d.run(ctx)
		},
	}
	f := c.Flags()
	f.IntVar(&o.bmcs, "bmcs", o.bmcs, "how many machines to enroll")
	f.IntVar(&o.conductors, "conductors", o.conductors, fmt.Sprintf("how many conductors, up to %d; with 2 and more each is a process of its own", demoMost))
	config.DurationFlag(f, &o.killAfter, "kill-after", "kill the log's leader this long after all are ready, and restart it after the same time, 0 = by keys only")
	f.StringVar(&o.api, "api-listen", o.api, "address of the API; the next ones for further conductors")
	f.StringVar(&o.nats, "nats-listen", o.nats, "address of the built-in NATS server")
	f.StringVar(&o.sim, "sim-listen", o.sim, "UDP address of the simulated BMCs")
	f.StringVar(&o.control, "sim-control", o.control, "address of the simulator's control API")
	f.BoolVar(&o.force, "force-power-state-during-sync", o.force, "switch a machine back if its power differs from its record")
	config.DurationFlag(f, &o.sync, "sync-power-state-interval", "how often each machine's power is read")
	config.DurationFlag(f, &o.ends, "for", "end this long after the machines are ready, 0 = at Ctrl-C")
	return c
}

// demo is one run of "ferrite demo".
type demo struct {
	env    *cmdutil.Env
	o      demoOptions
	screen *screen
	colour ui.Palette

	dir       string
	site      *demoSite
	fleet     *sim.Fleet
	redfish   *redfish.Server
	farm      *agents.Farm
	conductor *conductor.Conductor // nil = cluster
	cluster   *demoCluster
	keys      keyboard
	failed    chan error // of the simulator
	simEnded  sync.WaitGroup
	stopSim   context.CancelFunc
}

func (d *demo) say(format string, args ...any) { fmt.Fprintf(d.screen, format+"\n", args...) }

func (d *demo) run(ctx context.Context) (err error) {
	who := "a conductor"
	if d.o.conductors > 1 {
		who = fmt.Sprintf("%d conductors", d.o.conductors)
	}
	d.say("Ferrite %s demo: %s and %d simulated machines, all on this computer; nothing is kept.", d.env.Version, who, d.o.machines())
	began := time.Now()
	defer func() { err = errors.Join(err, d.end()) }()
	if err := d.start(ctx); err != nil {
		return stopped(ctx, err)
	}
	if err := d.enroll(ctx); err != nil {
		return stopped(ctx, err)
	}
	if err := d.deliver(); err != nil {
		return fmt.Errorf("the files of the delivered rack: %w", err)
	}
	d.introduce(time.Since(began))
	if d.cluster != nil {
		return d.watchCluster(ctx)
	}
	return d.watch(ctx)
}

// stopped drops an error that Ctrl-C caused.
func stopped(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil //nolint:nilerr // its own end
	}
	return err
}

// start brings up the simulator, then the conductor.
func (d *demo) start(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "ferrite-demo-")
	if err != nil {
		return fmt.Errorf("a temporary data folder: %w", err)
	}
	d.dir = dir
	clean := func() { _ = os.RemoveAll(dir) }
	d.env.OnAbort.Store(&clean)
	if err := d.startSite(); err != nil {
		return err
	}
	if err := d.startSim(); err != nil {
		return err
	}
	if d.o.conductors > 1 {
		return d.startCluster(ctx)
	}
	return d.startConductor(ctx)
}

// apiURL returns the address that the user is given. That of a cluster outlives each conductor.
func (d *demo) apiURL() string {
	if d.cluster != nil {
		return "http://" + d.cluster.balancer.Addr().String()
	}
	return d.conductor.APIURL()
}

// natsURL returns the addresses of all NATS servers, separated by commas.
func (d *demo) natsURL() string {
	if d.cluster == nil {
		return d.conductor.NATSURL()
	}
	var all []string
	for _, m := range d.cluster.members {
		all = append(all, "nats://"+m.nats)
	}
	return strings.Join(all, ",")
}

func (d *demo) startConductor(ctx context.Context) error {
	cfg := conductor.Defaults()
	cfg.Name, cfg.Version, cfg.DataDir = "demo", d.env.Version, d.dir
	cfg.Logger = slog.New(ui.NewTextHandler(d.screen, slog.LevelWarn, d.colour))
	cfg.Policy.ForcePower = d.o.force
	cfg.SyncInterval, cfg.NotificationLevel = d.o.sync, "info"
	cfg.Health.Interval = healthTurns * d.o.sync
	cfg.IPMI.SubnetRate = 0 // hundreds of simulated BMCs to a /24, each read every few seconds: they need no rate limit
	cfg.IPMI.MinCommandInterval, cfg.Redfish.PollInterval = demoPause, demoTaskPoll
	cfg.ServeOn, cfg.DrainTimeout = 0, time.Second // Ctrl-C ends all within 2 s
	boot, err := launch.Address("127.0.0.1")
	if err != nil {
		return err
	}
	cfg.Boot.Listen, cfg.Boot.URL, cfg.Boot.API = boot, d.site.url, d.site.url
	cfg.Direct.Kernel, cfg.Direct.Ramdisk = d.site.image(agentKernel), d.site.image(agentRamdisk)
	var api net.Listener
	address, err := d.free("the API", "api-listen", d.o.api, func(address string) (err error) {
		api, err = net.Listen("tcp", address)
		return err
	})
	if err != nil {
		return err
	}
	defer func() {
		if api != nil {
			_ = api.Close()
		}
	}()
	_, err = d.free("NATS", "nats-listen", d.o.nats, func(nats string) (err error) {
		if err := listenTCP(nats); err != nil {
			return err
		}
		if api == nil { // closed by the previous attempt
			if api, err = net.Listen("tcp", address); err != nil {
				return err
			}
		}
		cfg.NATSListen, cfg.APIListener = nats, api
		d.conductor, err = conductor.Start(ctx, cfg)
		api = nil
		return err
	})
	if err != nil {
		return err
	}
	d.site.leadTo([]string{strings.TrimPrefix(d.conductor.APIURL(), "http://")}, []string{boot})
	return nil
}

// free uses the address of a flag, or the next one that is free, and says so.
func (d *demo) free(who, flag, address string, use func(string) error) (string, error) {
	got, moved, err := useFreePort(address, use)
	if u := (cmdutil.UsageError{}); errors.As(err, &u) {
		return "", cmdutil.Usagef("--%s: %w", flag, u.Unwrap())
	}
	if err == nil && moved {
		_, port, _ := net.SplitHostPort(address)
		_, now, _ := net.SplitHostPort(got)
		if now == "0" {
			now = "that is free"
		}
		d.say("  port %s is taken: %s will use port %s", port, who, now)
	}
	return got, err
}

// onLoopback reports whether an address is on loopback or invalid. The code that uses an invalid address reports it.
func onLoopback(address string) bool {
	_, _, err := net.SplitHostPort(address)
	return err != nil || config.Loopback(address)
}

// listenTCP checks whether an address is free.
func listenTCP(address string) error {
	l, err := net.Listen("tcp", address)
	if err == nil {
		err = l.Close()
	}
	return err
}

// end stops everything and prints that nothing is left behind.
func (d *demo) end() error {
	d.screen.Leave()
	if d.fleet == nil && d.dir == "" {
		return nil
	}
	began := time.Now()
	var err error
	d.keys.restore()
	if d.cluster != nil {
		d.cluster.end()
	}
	d.site.end()
	if d.conductor != nil {
		down, cancel := context.WithTimeout(context.Background(), 10*time.Second) // it takes milliseconds, unless the computer is busy
		defer cancel()
		if err = d.conductor.Shutdown(down); err != nil {
			err = fmt.Errorf("ending the conductor: %w", err)
		}
	}
	left := 0
	if d.fleet != nil {
		left = d.sessions()
		d.stopSim()
		d.simEnded.Wait()
	}
	if rmErr := os.RemoveAll(d.dir); rmErr != nil {
		err = errors.Join(err, fmt.Errorf("the temporary data folder: %w", rmErr))
	} else {
		if d.cluster == nil {
			d.say("Ended in %.1f s. BMC sessions that remained open: %d. Data folder %s: removed.", time.Since(began).Seconds(), left, d.dir)
		} else { // killed, not shut down: sessions end with the simulator
			d.say("Ended in %.1f s. Conductors that still run: %d. Data folder %s: removed.", time.Since(began).Seconds(), len(d.cluster.living()), d.dir)
		}
	}
	return err
}
