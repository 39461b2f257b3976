// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cluster/clusterkey"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

const clusterLong = `Form a cluster, list its conductors, move nodes away from one, and recover from lost hosts.

You can connect to any conductor. A command that names a conductor finds its address by itself.

Environment:
  FERRITE_API           API URL of any conductor, like --api
  FERRITE_API_USER      user for http_basic, like --user
  FERRITE_API_PASSWORD  that user's password, like --password-file
  FERRITE_API_TOKEN     API token from "ferrite token create", or a token of Keystone or of the company's issuer
  FERRITE_API_CA        certificate authority for https, like --ca-file`

// New returns the command "ferrite cluster".
func New(env *cmdutil.Env) *cobra.Command {
	a := env.API()
	online := []*cobra.Command{newMembers(a), newOwners(a), newDrain(a), newCordon(a), newUncordon(a), newWait(a), newEvict(a), newRaiseVersion(a), newToken(a)}
	for _, c := range online {
		a.Bind(c.Flags())
	}
	c := cmdutil.Group("cluster", "Form a cluster; list, drain, evict and recover its conductors", clusterLong,
		"  ferrite cluster init --hosts 10.0.0.1,10.0.0.2,10.0.0.3\n"+
			"  ferrite cluster members --watch\n"+
			"  ferrite cluster owners r07n09\n"+
			"  ferrite cluster drain c2\n"+
			"  ferrite cluster key > cluster.key", append(online, newInit(), newRecover(), newKey())...)
	return c
}

func newKey() *cobra.Command {
	return &cobra.Command{
		Use: "key", Short: "Print a new cluster key", Args: cmdutil.NoArgs,
		Long: `Print a new random cluster key: 32 bytes in base64.

The key encrypts BMC passwords and authenticates conductors to each other, so give all conductors the same file. Without
--cluster-key-file, "ferrite serve" creates cluster.key in its data folder. Anyone with the key can read the passwords, and
without it they are lost. To replace a key, see "ferrite secrets rotate --help".`,
		Example: "  (umask 077; ferrite cluster key > cluster.key)\n" +
			"  ferrite serve --data-dir /var/lib/ferrite --cluster-key-file cluster.key",
		RunE: func(c *cobra.Command, _ []string) error {
			_, err := fmt.Fprintln(c.OutOrStdout(), clusterkey.New())
			return err
		},
	}
}

// clusterClient is a client of the cluster: it calls the named conductor, and falls back to the members which that conductor listed.
type clusterClient struct {
	flags *cmdutil.API
	urls  []string
}

func newClusterClient(a *cmdutil.API) *clusterClient {
	return &clusterClient{flags: a, urls: cmdutil.Addresses(a.URL)}
}

// learn stores the addresses of all live members, starting with the one that answered.
func (w *clusterClient) learn(url string, s *client.Cluster) {
	w.urls = append([]string{url}, slices.DeleteFunc(w.urls, func(u string) bool { return u == url })...)
	for _, m := range s.Members {
		if m.API != "" && m.Name != s.Conductor && !slices.Contains(w.urls, m.API) {
			w.urls = append(w.urls, m.API)
		}
	}
}

// at returns a client for a conductor's own address, with the same user and CAs.
func (w *clusterClient) at(url string) (*client.Client, error) {
	a := *w.flags
	a.URL = url
	return a.Client()
}

// unknownMemberError means that no member has the name.
type unknownMemberError struct{ text string }

func (e *unknownMemberError) Error() string { return e.text }

// left reports whether a non-member is still in the conductor list, which means that its eviction did not finish.
func (w *clusterClient) left(ctx context.Context, name string) bool {
	api, err := w.at(w.urls[0])
	if err != nil {
		return false
	}
	defer api.Close()
	all, err := api.Conductors(ctx)
	return err == nil && slices.ContainsFunc(all, func(x *client.Conductor) bool { return x.Hostname == name && !x.Alive })
}

// member returns the named member and a client for its API.
func (w *clusterClient) member(ctx context.Context, name string) (client.Member, *client.Client, error) {
	s, err := w.status(ctx)
	if err != nil {
		return client.Member{}, nil, err
	}
	m, ok := s.Member(name)
	if !ok {
		var names []string
		for _, m := range s.Members {
			names = append(names, m.Name)
		}
		return m, nil, &unknownMemberError{fmt.Sprintf("no conductor is named %q: there are %s", name, ui.Plain(strings.Join(names, ", ")))}
	}
	if m.State == client.StateGone {
		return m, nil, nil
	}
	url := m.API
	if name == s.Conductor {
		url = w.urls[0] // where it has just answered
	}
	api, err := w.at(url)
	if err != nil {
		return m, nil, fmt.Errorf("conductor %s reports no usable API address (%q): %w", name, ui.Plain(m.API), err)
	}
	return m, api, nil
}

// reach explains why a conductor's own API did not do what was asked.
func (w *clusterClient) reach(ctx context.Context, api *client.Client, m client.Member, err error) error {
	switch {
	case client.Status(err) == 0 && !errors.Is(err, context.Canceled):
		return fmt.Errorf("conductor %s says that its API is at %s, which does not answer from here: %w. Run this on its own machine with --api, or start it with an --api-listen or --public-endpoint that can be reached", m.Name, ui.Plain(m.API), err)
	case client.Status(err) == http.StatusConflict && answersAsAnother(ctx, api, m.Name):
		return fmt.Errorf("%w The address %s of conductor %s leads to another one from here: run this on its own machine with --api, or start it with an --api-listen or --public-endpoint of its own", err, ui.Plain(m.API), m.Name)
	}
	return cmdutil.Explain(err, w.flags)
}

// answersAsAnother reports whether an API belongs to another conductor than the named one.
func answersAsAnother(ctx context.Context, api *client.Client, name string) bool {
	s, err := api.Cluster(ctx)
	return err == nil && s.Conductor != name
}

// oneMember requires one conductor's name.
func oneMember(c *cobra.Command, args []string) error {
	if len(args) != 1 || args[0] == "" {
		return cmdutil.Usagef("%s: wanted one conductor by name, found %d arguments: \"ferrite cluster members\" lists them", c.CommandPath(), len(args))
	}
	return nil
}
