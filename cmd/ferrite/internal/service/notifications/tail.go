// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notifications

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/notify"
)

// tail holds the options of "ferrite notifications tail".
type tail struct {
	flags                *cmdutil.API
	url, subject, output string
	count                int

	next   string // replay position after the last notification received; "" = unknown
	lost   string // next, at the time the connection broke
	broken bool   // not reconnected yet
	seen   repeats
}

// repeats holds the ids of recent notifications, because a crash causes redelivery.
type repeats struct{ now, before map[string]bool }

// manyRepeats exceeds any redelivery and needs little memory.
const manyRepeats = 10_000

// again records an id and reports whether it is a duplicate. "" never is.
func (r *repeats) again(id string) bool {
	if id == "" || r.now[id] || r.before[id] {
		return id != ""
	}
	if r.now == nil || len(r.now) == manyRepeats {
		r.now, r.before = map[string]bool{}, r.now
	}
	r.now[id] = true
	return false
}

func newTail(env *cmdutil.Env) *cobra.Command {
	t := tail{flags: env.API()}
	c := &cobra.Command{
		Use: "tail", Short: "Print notifications as they come, one line each", Args: cmdutil.NoArgs,
		Long: `Print notifications as they arrive, one line each, until Ctrl-C.

Subjects are ironic_versioned_notifications.<priority>.<event_type>; select them with NATS wildcards.

After a lost connection, standard error shows the "ferrite notifications replay" command for the gap. In a cluster, list
all servers, separated by commas. The command asks the API once whether notifications are on (notification_level).`,
		Example: "  ferrite notifications tail\n" +
			"  ferrite notifications tail --subject 'ironic_versioned_notifications.error.>'\n" +
			"  ferrite notifications tail --subject '*.*.baremetal.node.power_state_corrected.*'\n" +
			"  ferrite notifications tail --nats-url nats://10.0.0.1:4222,nats://10.0.0.2:4222,nats://10.0.0.3:4222\n" +
			"  ferrite notifications tail -o json | jq .payload",
		RunE: func(c *cobra.Command, _ []string) error { return t.run(c) },
	}
	f := c.Flags()
	f.StringVar(&t.url, "nats-url", "nats://127.0.0.1:4222", "NATS URLs, separated by commas")
	f.StringVar(&t.subject, "subject", notify.AllSubjects, "which notifications")
	cmdutil.OutputFlag(c, &t.output, "text", "json").Usage = "text, or json: the bodies as they are"
	f.IntVar(&t.count, "count", 0, "exit after this many, 0 = never")
	cmdutil.BindAPI(c, t.flags)
	return c
}

func (t *tail) run(c *cobra.Command) error {
	out, colour := c.OutOrStdout(), ui.PaletteFor(c.OutOrStdout())
	enough, left, begun := errors.New("enough"), t.count, false
	err := notify.Subscribe(c.Context(), t.url, t.subject,
		func(err error) {
			if !begun {
				begun = true
				fmt.Fprintf(c.ErrOrStderr(), "listening to %s at %s; Ctrl-C ends\n", t.subject, cmdutil.WithoutPassword(t.url))
				t.begin(c.Context(), c.ErrOrStderr())
				return
			}
			t.line(c.ErrOrStderr(), err)
		},
		func(h notify.Heard, err error) error {
			if t.seen.again(h.ID) {
				return nil
			}
			t.heard(h.Place)
			switch {
			case t.output == "json":
				fmt.Fprintf(out, "%s\n", ui.SafeJSON(h.Raw))
			case err != nil:
				fmt.Fprintln(out, colour.Paint(ui.Yellow, ui.Plain(err.Error())))
			default:
				fmt.Fprintln(out, eventLine(h, colour))
			}
			if left--; left == 0 {
				return enough
			}
			return nil
		})
	if t.broken {
		fmt.Fprintf(c.ErrOrStderr(), "missed: %s\n", t.replay())
	}
	if errors.Is(err, enough) {
		return nil
	}
	return err
}

// begin fetches the log position, and warns if the conductor publishes nothing. Without a response both stay unknown.
func (t *tail) begin(ctx context.Context, w io.Writer) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	level, newest, err := (&replay{flags: t.flags}).state(ctx)
	switch {
	case err != nil:
		fmt.Fprintln(w, "nothing comes from a conductor whose notification_level is none, the default")
	case level == levelNone:
		fmt.Fprintln(w, silent(t.flags.URL))
	}
	if err == nil {
		t.next = strconv.FormatUint(newest+1, 10)
	}
}

// heard advances the replay position past a received notification.
func (t *tail) heard(place string) {
	rev, index, err := notify.ParsePlace(place)
	if err != nil {
		return
	}
	if r, i, err := notify.ParsePlace(t.next); err != nil || rev > r || rev == r && index >= i { // else it is a republished old notification
		t.next = notify.Place(rev, index+1)
	}
}

// line warns that notifications are missed while disconnected, and shows how to replay them.
func (t *tail) line(w io.Writer, err error) {
	now := time.Now().Format("15:04:05.000")
	if err != nil {
		if !t.broken {
			t.lost, t.broken = t.next, true
		}
		hint := ""
		if !strings.Contains(t.url, ",") {
			hint = "; of several conductors --nats-url may name all"
		}
		fmt.Fprintf(w, "%s  connection lost (%s): notifications are missed until it is back%s\n", now, ui.Plain(err.Error()), hint)
		return
	}
	t.broken = false
	fmt.Fprintf(w, "%s  back; missed: %s\n", now, t.replay())
}

// replay is the command that shows what was missed.
func (t *tail) replay() string {
	text := "ferrite notifications replay --from " + cmp.Or(t.lost, "oldest")
	if t.subject != notify.AllSubjects {
		text += " --subject '" + t.subject + "'"
	}
	return text
}
