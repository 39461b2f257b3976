// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node"
)

func newShow(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a}
	var all, watch bool
	var every time.Duration
	c := &cobra.Command{
		Use: "show NODE", Short: "Show the state, health and fields of a node, or of several",
		Annotations: map[string]string{cmdutil.CompleteAs: "TARGETS..."},
		Long: `Show a node. First come its obstacles: all that makes it refuse requests, each with its reason and the command that ends it.
A summary follows, with state, power, health, problems, model, serial number and addresses, and then the table of its fields.
The table omits empty fields unless --all is given; json and yaml have all fields and nothing else.

--watch keeps it up to date; without a terminal it prints the node and then each field that changes.` + severalHelp,
		Example: "  ferrite node show r07n09\n" +
			"  ferrite node show r07n09 -o json | jq .last_error\n" +
			"  ferrite node show --select mac=52:54:00:cf:2d:31\n" +
			"  ferrite node show r07n09 --watch",
		RunE: a.Run(func(c *cobra.Command, api *client.Client, args []string) error {
			if err := cmp.Or(m.Check(), cmdutil.CheckWatch(watch, m.Output, every)); err != nil {
				return err
			}
			if !batch.NamesOne(c, args) {
				names, err := m.Nodes(c, args)
				switch {
				case err != nil:
					return err
				case !watch:
					return showSeveral(c, m, api, names, all)
				case len(names) > 1:
					return cmdutil.Usagef(`--watch follows one node, found %d: use "ferrite node list --watch"`, len(names))
				}
				args = names
			}
			if watch {
				return watchNode(c, a, api, args[0], every, all)
			}
			return showOne(c, m, api, args[0], all)
		}, client.WithExtensions()),
	}
	m.BindRead(c)
	c.Flags().BoolVar(&all, "all", false, "show empty fields too")
	c.Flags().BoolVar(&watch, "watch", false, "keep updating until Ctrl-C")
	c.Flags().DurationVar(&every, "interval", time.Second, "with --watch: time between updates")
	return c
}

func showOne(c *cobra.Command, m *batch.Runner, api *client.Client, ident string, all bool) error {
	if m.Output == "table" {
		p, err := readPage(c.Context(), api, ident)
		if err != nil {
			return cmdutil.Explain(err, m.API)
		}
		return p.print(c.OutOrStdout(), all)
	}
	raw, err := api.RawNode(c.Context(), ident)
	if err != nil {
		return cmdutil.Explain(err, m.API)
	}
	return printNode(c.OutOrStdout(), raw, m.Output, all)
}

func showSeveral(c *cobra.Command, m *batch.Runner, api *client.Client, names []string, all bool) error {
	if m.Output == "table" {
		read := func(ctx context.Context, name string) (page, []string, error) {
			p, err := readPage(ctx, api, name)
			return p, nil, err
		}
		return batch.ReadDocuments(m, c, "show", names, read, func(out io.Writer, p page) error { return p.print(out, all) })
	}
	read := func(ctx context.Context, name string) (json.RawMessage, []string, error) {
		raw, err := api.RawNode(ctx, name)
		return raw, nil, err
	}
	return batch.ReadDocuments(m, c, "show", names, read, nil) // only a table has pages
}

func printNode(out io.Writer, raw json.RawMessage, output string, all bool) error {
	var i item
	if err := ui.DecodeJSON(raw, &i.fields); err != nil {
		return fmt.Errorf("wanted a node from the API, found %q: %w", raw, err)
	}
	switch output {
	case "json":
		var b bytes.Buffer
		if err := json.Indent(&b, raw, "", "  "); err != nil {
			return err
		}
		_, err := fmt.Fprintf(out, "%s\n", ui.SafeJSON(b.Bytes()))
		return err
	case "yaml":
		return ui.Encode(out, i.fields, output)
	}
	w := ui.NewTable("Field", "Value")
	first := append(slices.Clone(longFields), "created_at", "updated_at")
	rest := slices.DeleteFunc(slices.Sorted(maps.Keys(i.fields)), func(f string) bool { return f == "links" || slices.Contains(first, f) })
	for _, f := range append(first, rest...) {
		if !all && isEmpty(i.fields[f]) {
			continue
		}
		switch text := i.text(f); {
		case f == "maintenance_reason" && !isEmpty(i.fields[f]) && text == i.text("last_error"):
			w.Add(f, "see last_error")
		case f == "last_error":
			cause, details, found := strings.Cut(text, node.DetailsMark)
			w.Add(f, cause)
			if found {
				w.Add("", details)
			}
		default:
			w.Add(f, text)
		}
	}
	return w.Print(out)
}

// isEmpty reports whether a value is empty: null, "", {}, [] or a list of links.
func isEmpty(v any) bool {
	switch v := v.(type) {
	case nil:
		return true
	case string:
		return v == ""
	case map[string]any:
		return len(v) == 0
	case []any:
		for _, e := range v {
			if m, ok := e.(map[string]any); !ok || m["href"] == nil {
				return false
			}
		}
		return true
	}
	return false
}

// changes prints the nodes whose state differs from known, and added and removed nodes.
func (l *listing) changes(ctx context.Context, out io.Writer, known map[string]string, first bool) error {
	if first {
		if err := l.print(ctx, out); err != nil {
			return err
		}
		if err := l.missing(); err != nil {
			fmt.Fprintln(out, ui.OneLine(err))
		}
	}
	seen, at := map[string]bool{}, time.Now().Format("15:04:05")
	fields := append([]string{"uuid", "name"}, stateFields...)
	if err := l.each(ctx, fields, func(i item) error {
		name, state := i.name(), i.state()
		seen[name] = true
		was, ok := known[name]
		known[name] = state
		switch {
		case first || was == state:
			return nil
		case !ok:
			was = "new"
		}
		_, err := fmt.Fprintf(out, "%s  %s  %s -> %s\n", at, ui.Plain(name), ui.Plain(was), ui.Plain(state))
		return err
	}); err != nil {
		return err
	}
	for name, was := range known {
		if !seen[name] {
			delete(known, name)
			fmt.Fprintf(out, "%s  %s  %s -> gone\n", at, ui.Plain(name), ui.Plain(was))
		}
	}
	return nil
}
