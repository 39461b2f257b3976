// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/pflag"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/node/inventory"
)

// hookGrace is how long an interrupted hook may take to end, and how long its output is awaited after its end.
const hookGrace = 5 * time.Second

// shellCommand is the value of --before or --after.
type shellCommand string

func (s *shellCommand) String() string { return string(*s) }
func (s *shellCommand) Type() string   { return "string" }

func (s *shellCommand) Set(text string) error {
	switch {
	case strings.TrimSpace(text) == "": // an unset shell variable must not skip the drain
		return errors.New("wanted a shell command")
	case *s != "":
		return errors.New("wanted one such flag: join the commands with &&")
	}
	*s = shellCommand(text)
	return nil
}

// hooks are the site's commands around each wave, and how far they have come. Only the command's own goroutine uses them.
type hooks struct {
	before, after shellCommand

	opened, closed int      // the newest waves of the job for which before and after have run
	out            []string // the nodes between their two hooks
	failure        error    // why no further wave may start
	wayOn          string   // how to reach the remaining nodes; "" = there are none, or it is not known
}

func (h *hooks) bind(f *pflag.FlagSet) {
	f.Var(&h.before, "before", "run this shell `command` before each wave, with its nodes in $WAVE_NODES; a failure stops the waves")
	f.Var(&h.after, "after", "run this shell `command` after each wave, with its nodes in $WAVE_NODES; the next wave needs its success, and no --interval")
}

// HasHooks reports whether --before or --after was given.
func (h *hooks) HasHooks() bool { return h.before != "" || h.after != "" }

// waveCheck returns that option of a job.
func (h *hooks) waveCheck() string {
	switch {
	case h.after != "":
		return string(inventory.CheckAfter)
	case h.before != "":
		return string(inventory.CheckBefore)
	default:
		return ""
	}
}

// open runs --before for the nodes of a wave.
func (h *hooks) open(ctx context.Context, meter *Meter, nodes []string) error {
	h.out = nodes
	return h.run(ctx, meter, "--before", h.before)
}

// close runs --after for them, unless the operations of some may still go on.
func (h *hooks) close(ctx context.Context, meter *Meter, unended []string) error {
	if h.after != "" && len(unended) > 0 {
		return fmt.Errorf("--after was not run, because the work on %s may not have ended", ui.Plain(hostrange.Fold(unended)))
	}
	if err := h.run(ctx, meter, "--after", h.after); err != nil {
		return err
	}
	h.out = nil
	return nil
}

// run leaves a hook in the command's process group, so that it gets Ctrl-C, and ssh or sudo can ask for a password. All that it prints
// goes to standard error.
func (h *hooks) run(ctx context.Context, meter *Meter, flag string, command shellCommand) error {
	if command == "" || len(h.out) == 0 {
		return nil
	}
	nodes := hostrange.FoldEnds(h.out)
	fmt.Fprintf(meter.notes, "running %s for %s\n", flag, ui.Plain(hostrange.Shorten(nodes, pendingBytes)))

	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", string(command))
	cmd.Env = append(os.Environ(), "WAVE_NODES="+nodes)
	cmd.Stdout, cmd.Stderr = meter.above, meter.above
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(syscall.SIGTERM) }, hookGrace
	switch err := cmd.Run(); {
	case ctx.Err() != nil:
		return fmt.Errorf("%s was interrupted", flag)
	case err != nil && !errors.Is(err, exec.ErrWaitDelay): // a program that it has left in the background may hold its output open
		return fmt.Errorf("%s failed (%w)", flag, err)
	default:
		return nil
	}
}

// Explain adds to the command's error, which may be nil, why the hooks have stopped it, what they have left behind, and how to go on.
func (h *hooks) Explain(err error) error {
	var parts []string
	if h.failure != nil {
		parts = append(parts, h.failure.Error())
	}
	if len(h.out) > 0 {
		parts = append(parts, fmt.Sprintf("check and return %s, which may still be drained", ui.Plain(hostrange.FoldEnds(h.out))))
	}
	if h.wayOn != "" && (err != nil || parts != nil) {
		parts = append(parts, "to go on, "+h.wayOn)
	}
	switch text := strings.Join(parts, "; "); {
	case text == "":
		return err
	case err == nil:
		return errors.New(text)
	default:
		return fmt.Errorf("%w; %s", err, text)
	}
}
