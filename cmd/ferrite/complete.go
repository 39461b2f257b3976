// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
)

// Limits of shell completion requests: a typing user will not wait longer or read more names.
const (
	completeTime  = 2 * time.Second
	completeNames = 500
)

// nameLookups maps the placeholders of usage lines to functions that fetch names from a conductor.
var nameLookups = map[string]func(*cobra.Command, string) []string{"TARGETS": nodeNames, "NODE": nodeNames, "NAME": memberNames}

// flagValues are the values of flags that take one of a few words, by the flag's name. Settings have theirs in their table.
var flagValues = map[string][]string{
	"power-state": {"on", "off", "unknown"},
	"maintenance": {"true", "false"},
}

// paths are the last words of the names of flags that take a file or a folder.
var paths = []string{"file", "cafile", "dir", "ca", "cert", "key", "config", "out", "compare", "data", "drive"}

// complete lets the shell complete every command below c: its arguments by its usage line, so that a new command needs
// nothing of its own, and its flags where a few words are allowed. Files are offered where one is wanted.
//
// Only a request of the shell needs this. It visits thousands of flags, and cobra keeps each of them for the life of the process.
func complete(c *cobra.Command) {
	for _, sub := range c.Commands() {
		complete(sub)
	}
	if c.ValidArgsFunction == nil && !isGroup(c) && !strings.Contains(c.Use, "FILE") {
		_, usage, _ := strings.Cut(c.Use, " ")
		places := strings.Fields(cmp.Or(c.Annotations[cmdutil.CompleteAs], usage))
		c.ValidArgsFunction = func(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			return arguments(c, places, len(args), typed), cobra.ShellCompDirectiveNoFileComp
		}
	}
	completeFlags(c)
}

func completeFlags(c *cobra.Command) {
	local := c.LocalFlags() // once, because each call visits all flags, and several commands have one for every setting
	offer := func(name string, words []string) {
		if local.Lookup(name) != nil {
			// This fails if the flag already has a completion, which is fine.
			_ = c.RegisterFlagCompletionFunc(name, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp))
		}
	}
	for name, words := range flagValues {
		offer(name, words)
	}
	offer("provision-state", provisionStates())
	if c.HasParent() && c.Parent().Name() == "node" {
		_ = c.RegisterFlagCompletionFunc("driver", completeDrivers) // fails where there is no such flag
		offer("unset", wire.Nodes.Patchable())
		_ = c.RegisterFlagCompletionFunc("fields", completeFields) // fails where there is no such flag
	}
	if f := local.Lookup("allow"); f != nil {
		offer("allow", cmdutil.AllowWords(f))
	}
	if f := c.Flags().Lookup("output"); f != nil {
		offer("output", []string{f.DefValue, "json", "yaml"})
	}
	for _, o := range config.Options {
		if o.Kind == config.Enum {
			offer(o.Flag(), o.Allowed)
		}
	}
	local.VisitAll(func(f *pflag.Flag) {
		if !slices.Contains(paths, f.Name[strings.LastIndexByte(f.Name, '-')+1:]) {
			offer(f.Name, nil)
		}
	})
}

// completeDrivers offers the built-in hardware types and those of the cluster.
func completeDrivers(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	names := settings.HardwareTypes()
	if api := completionClient(c); api != nil {
		defer api.Close()
		ctx, cancel := context.WithTimeout(c.Context(), completeTime)
		defer cancel()
		offered, _ := api.Drivers(ctx) // a partial list is better than none
		for _, d := range offered {
			names = append(names, d.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), cobra.ShellCompDirectiveNoFileComp
}

// completeFields completes the last name in a comma-separated list of node fields.
func completeFields(_ *cobra.Command, _ []string, typed string) (out []string, _ cobra.ShellCompDirective) {
	last := strings.LastIndexByte(typed, ',') + 1
	names := wire.Nodes.Names(wire.Nodes.Detail(wire.MaxMinor))
	for _, f := range selector.Fields() {
		if !slices.Contains(names, f.Name) {
			names = append(names, f.Name)
		}
	}
	for _, name := range names {
		if strings.HasPrefix(name, typed[last:]) {
			out = append(out, typed[:last]+name)
		}
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

func provisionStates() []string {
	var out []string
	for _, s := range node.States() {
		out = append(out, string(s))
	}
	return out
}

// arguments returns the completions for position at of a usage line. A last placeholder that ends in dots repeats.
func arguments(c *cobra.Command, places []string, at int, typed string) []string {
	if at >= len(places) {
		if len(places) == 0 || !strings.HasSuffix(strings.Trim(places[len(places)-1], "[]"), "...") {
			return nil
		}
		at = len(places) - 1
	}
	out := cmdutil.Choices(places[at])
	for word, names := range nameLookups {
		if strings.Trim(places[at], "[].") == word {
			out = append(out, names(c, typed)...)
		}
	}
	return slices.DeleteFunc(out, func(s string) bool { return !strings.HasPrefix(s, typed) })
}

// completionClient returns a client for the flags typed so far; nil = they are invalid.
func completionClient(c *cobra.Command) *client.Client {
	settings.UseLocalAPI(c)
	a := env.API()
	for name, to := range map[string]*string{"api": &a.URL, "user": &a.User, "password-file": &a.PasswordFile, "ca-file": &a.CAFile} {
		*to, _ = c.Flags().GetString(name)
	}
	api, err := a.Client()
	if err != nil {
		return nil
	}
	return api
}

// nodeNames are the names of nodes that begin as typed; UUIDs where a node has none.
func nodeNames(c *cobra.Command, typed string) (out []string) {
	api := completionClient(c)
	if api == nil {
		return nil
	}
	defer api.Close()
	ctx, cancel := context.WithTimeout(c.Context(), completeTime)
	defer cancel()
	offer := func(name string) (more bool) {
		if strings.HasPrefix(name, typed) {
			out = append(out, name)
		}
		return len(out) < completeNames
	}
	if fleet, err := api.Fleet(ctx, client.FleetQuery{Fields: []string{"name"}}); err == nil {
		for i, value := range fleet.Columns["name"] {
			if name, _ := value.(string); !offer(cmp.Or(name, fleet.UUIDs[i])) {
				break
			}
		}
		return out
	}
	for n, err := range api.Nodes(ctx, client.Query{Fields: []string{"name", "uuid"}}) { // a token may be limited to Ironic's routes
		if err != nil || !offer(cmp.Or(n.Name, n.UUID)) {
			break // a partial list is better than none
		}
	}
	return out
}

// memberNames are the names of all conductors.
func memberNames(c *cobra.Command, _ string) []string {
	api := completionClient(c)
	if api == nil {
		return nil
	}
	defer api.Close()
	ctx, cancel := context.WithTimeout(c.Context(), completeTime)
	defer cancel()
	s, err := api.Cluster(ctx)
	if err != nil {
		return nil
	}
	names := map[string]bool{}
	for _, m := range s.Members {
		names[m.Name] = true
	}
	return slices.Sorted(maps.Keys(names))
}
