// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notifications

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/notify"
)

// replay holds the options of "ferrite notifications replay".
type replay struct {
	flags                           *cmdutil.API
	from, to, subject, output, nats string
	publish                         bool
}

func newReplay(env *cmdutil.Env) *cobra.Command {
	r := replay{flags: env.API()}
	c := &cobra.Command{
		Use: "replay --from REV", Short: "Print or republish past notifications", Args: cmdutil.NoArgs,
		Long: `Print the notifications that a conductor still keeps (outbox_keep), in order, starting at a revision.

REV is a notification's Ferrite-Rev header, like "120.1", or the part before the dot, or "oldest". If REV is no longer kept,
the command says so and prints no notifications.

--publish sends them to NATS again with the same ids, headers and bodies, so consumers can drop those that they have seen.`,
		Example: "  ferrite notifications replay --from oldest\n" +
			"  ferrite notifications replay --from 120.1 --to 200 --subject '*.error.>'\n" +
			"  ferrite notifications replay --from 120 -o json | jq .event_type\n" +
			"  ferrite notifications replay --from 120 --publish --nats-url nats://nats.example:4222",
		RunE: func(c *cobra.Command, _ []string) error { return r.run(c) },
	}
	f := c.Flags()
	f.StringVar(&r.from, "from", "", "first revision (required)")
	f.StringVar(&r.to, "to", "", "last revision (default: the newest)")
	f.StringVar(&r.subject, "subject", "", "which notifications, with NATS's wildcards (default: all)")
	cmdutil.OutputFlag(c, &r.output, "text", "json").Usage = "text, or json: the bodies as they are"
	f.BoolVar(&r.publish, "publish", false, "publish them again instead of printing them")
	f.StringVar(&r.nats, "nats-url", "nats://127.0.0.1:4222", "with --publish: NATS URL")
	cmdutil.BindAPI(c, r.flags)
	return c
}

func (r *replay) run(c *cobra.Command) error {
	if r.from == "" {
		return cmdutil.Usagef("--from is missing: wanted a revision like 120 or 120.1, or oldest")
	}
	if r.from != "oldest" {
		if _, _, err := notify.ParsePlace(r.from); err != nil {
			return cmdutil.Usagef("--from: %w, or oldest", err)
		}
	}
	if r.to != "" {
		if _, err := strconv.ParseUint(r.to, 10, 64); err != nil {
			return cmdutil.Usagef("--to is %q: wanted a revision like 120", r.to)
		}
	}
	base, err := r.flags.Resolve()
	if err != nil {
		return err
	}
	if r.publish {
		return r.again(c, base)
	}
	out, colour, none := bufio.NewWriter(c.OutOrStdout()), ui.PaletteFor(c.OutOrStdout()), true
	defer func() { _ = out.Flush() }() // fails only if the reader is gone
	level, err := r.each(c.Context(), base, func(k keptNotification) error {
		none = false
		if r.output == "json" {
			_, err := fmt.Fprintf(out, "%s\n", ui.SafeJSON(k.Body))
			return err
		}
		h, err := notify.Read(k.Subject, k.Body)
		if err != nil {
			_, err = fmt.Fprintf(out, "%-10s %s\n", k.Rev, colour.Paint(ui.Yellow, ui.Plain(err.Error())))
			return err
		}
		_, err = fmt.Fprintf(out, "%-10s %s\n", k.Rev, eventLine(h, colour))
		return err
	})
	if err == nil && none {
		fmt.Fprintln(c.ErrOrStderr(), r.nothing("to show", level))
	}
	return err
}

// levelNone is the notification_level of a conductor that publishes nothing.
const levelNone = "none"

// silent returns the warning that notifications are off, with the remedy.
func silent(api string) string {
	return "notification_level is none at " + cmdutil.WithoutPassword(api) + ": no notifications are sent; start the conductor with --notification-level info, or set it in its file and reload"
}

// nothing explains an empty result.
func (r *replay) nothing(what, level string) string {
	text := "nothing " + what + ": no such notification is kept"
	if level == levelNone {
		text += "; " + silent(r.flags.URL)
	}
	return text
}

// state fetches the notification_level and the log's newest revision.
func (r *replay) state(ctx context.Context) (level string, newest uint64, err error) {
	base, err := r.flags.Resolve()
	if err != nil {
		return "", 0, err
	}
	defer base.HTTP.CloseIdleConnections()
	head, err := r.page(ctx, base, url.Values{"from": {strconv.FormatUint(math.MaxUint64, 10)}}, func(keptNotification) error { return nil })
	if err != nil {
		return "", 0, err
	}
	newest, err = strconv.ParseUint(head.Get("Ferrite-To"), 10, 64)
	return head.Get("Ferrite-Notification-Level"), newest, err
}

// again republishes the notifications that it reads.
func (r *replay) again(c *cobra.Command, base *cmdutil.Access) error {
	bus, err := notify.Connect(notify.Link{URL: r.nats, Name: "ferrite notifications replay"})
	if err != nil {
		return cmdutil.Usage(err)
	}
	defer bus.Reset()
	ctx, sent, first, last := c.Context(), 0, "", ""
	level, err := r.each(ctx, base, func(k keptNotification) error {
		_, err := bus.Publish(ctx, notify.Packet{Subject: k.Subject, ID: k.ID, Place: k.Rev, Node: k.Node, Body: k.Body})
		if errors.Is(err, notify.ErrUnwanted) {
			fmt.Fprintf(c.ErrOrStderr(), "skipped %s: %v\n", k.Rev, err)
			return nil
		}
		if err != nil {
			return fmt.Errorf("publishing %s at %s: %w", k.Rev, cmdutil.WithoutPassword(r.nats), err)
		}
		sent++
		first, last = cmp.Or(first, k.Rev), k.Rev
		if sent%256 == 0 {
			return r.confirm(ctx, bus, last)
		}
		return nil
	})
	if err == nil && sent > 0 {
		err = r.confirm(ctx, bus, last)
	}
	if err != nil {
		return err
	}
	if sent == 0 {
		fmt.Fprintln(c.OutOrStdout(), r.nothing("to publish", level))
		return nil
	}
	fmt.Fprintf(c.OutOrStdout(), "published %d notifications again, %s to %s, at %s\n", sent, first, last, cmdutil.WithoutPassword(r.nats))
	return nil
}

func (r *replay) confirm(ctx context.Context, bus notify.Bus, last string) error {
	if err := bus.Confirm(ctx); err != nil {
		return fmt.Errorf("NATS at %s did not confirm what was published up to %s: %w", cmdutil.WithoutPassword(r.nats), last, err)
	}
	return nil
}

// keptNotification is a line of GET /v1/x/notifications.
type keptNotification struct {
	Rev, ID, Subject, Node string
	Body                   json.RawMessage
}

// each calls fn for every notification asked for, page by page, and returns the conductor's notification_level. It does not wait for newer
// notifications.
func (r *replay) each(ctx context.Context, base *cmdutil.Access, fn func(keptNotification) error) (level string, err error) {
	defer base.HTTP.CloseIdleConnections()
	from, to := r.from, r.to
	for from != "" {
		q := url.Values{"from": {from}}
		for key, value := range map[string]string{"to": to, "subject": r.subject} {
			if value != "" {
				q.Set(key, value)
			}
		}
		head, err := r.page(ctx, base, q, fn)
		if err != nil {
			return "", err
		}
		from, to, level = head.Get("Ferrite-Next"), head.Get("Ferrite-To"), head.Get("Ferrite-Notification-Level")
	}
	return level, nil
}

// page reads one response.
func (r *replay) page(ctx context.Context, base *cmdutil.Access, q url.Values, fn func(keptNotification) error) (http.Header, error) {
	answer, err := base.Get(ctx, "/v1/x/notifications?"+q.Encode(), nil)
	if err != nil {
		return nil, fmt.Errorf("the conductor at %s does not answer: %w", cmdutil.WithoutPassword(r.flags.URL), err)
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(io.LimitReader(answer.Body, 64<<10))
		text, message := cmdutil.Fault(body)
		return nil, fmt.Errorf("%s (%d)", cmp.Or(text, ui.Plain(message), ui.Plain(string(body)), answer.Status), answer.StatusCode)
	}
	lines := json.NewDecoder(answer.Body)
	for {
		var k keptNotification
		switch err := lines.Decode(&k); {
		case errors.Is(err, io.EOF):
			return answer.Header, nil
		case err != nil:
			return nil, fmt.Errorf("wanted one notification a line from %s: %w", cmdutil.WithoutPassword(r.flags.URL), err)
		}
		if err := fn(k); err != nil {
			return nil, err
		}
	}
}
