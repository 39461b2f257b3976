// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

func newRaiseVersion(a *cmdutil.API) *cobra.Command {
	var yes bool
	c := &cobra.Command{
		Use: "raise-version", Short: "Finish an upgrade now, and give up the way back", Args: cmdutil.NoArgs,
		Long: `Raise the cluster version to the newest that this cluster's conductors know.

It rises by itself 24 hours after the last conductor was upgraded, so use this command only if you need a new feature
sooner. The version never falls. Afterwards the previous release can neither join the cluster nor open its data
folders. "ferrite cluster members" shows the version, and what waits for it.`,
		Example: "  ferrite cluster raise-version\n" +
			"  ferrite cluster raise-version --yes",
		RunE: func(c *cobra.Command, _ []string) error { return raiseVersion(c, a, yes) },
	}
	c.Flags().BoolVar(&yes, "yes", false, "do not ask")
	return c
}

func raiseVersion(c *cobra.Command, a *cmdutil.API, yes bool) error {
	w := newClusterClient(a)
	s, err := w.status(c.Context())
	if err != nil {
		return err
	}
	v := s.Version
	switch {
	case !s.Quorum:
		return noQuorum(s)
	case v == nil:
		return fmt.Errorf("%s runs a release without a cluster version: upgrade all conductors first", ui.Plain(s.Conductor))
	case v.Current == v.Newest:
		_, err = fmt.Fprint(c.OutOrStdout(), versionLines(v))
		return err
	case len(v.HeldUpBy) > 0:
		return errors.New(ui.Plain(v.Summary))
	}
	question := fmt.Sprintf("Afterwards, the only way back to %s is to restore a backup.\nRaise the cluster version from %d to %d?", ui.Plain(v.WayBack), v.Current, v.Newest)
	if err := cmdutil.Confirm(c, yes, question); err != nil {
		return err
	}
	api, err := w.at(w.urls[0])
	if err != nil {
		return err
	}
	defer api.Close()
	if err := api.RaiseClusterVersion(c.Context()); err != nil {
		return cmdutil.Explain(err, a)
	}
	_, err = fmt.Fprintf(c.OutOrStdout(), "The cluster version is now %d.\n", v.Newest)
	return err
}

// versionLines describes the cluster version, and lists the features that wait for the next one; v may be nil.
func versionLines(v *client.ClusterVersion) string {
	if v == nil {
		return ""
	}
	text := capital(ui.Plain(cmdutil.DescribeVersion(v))) + ".\n"
	for _, feature := range v.Waiting {
		text += "  - " + ui.Plain(feature) + "\n"
	}
	return text
}
