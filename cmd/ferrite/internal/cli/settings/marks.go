// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/config"
	"ferrite/persistence/datadir"
)

// Releases before 0.7.0 ignored or misread some settings. A site that has run with one of them does not start until it confirms
// those (ADR 77). Every start leaves all marks in the data folder, so a missing mark shows such a site.

const acceptKey = "accept_ironic_options"

func folderOf(s *config.Config) datadir.Folder { return datadir.Folder(s.String("data_dir")) }

// CheckConfirmed refuses a used data folder on which the settings have never applied in full.
func CheckConfirmed(c *cobra.Command, s *config.Config) error {
	// In this order, a first start that runs meanwhile cannot look like an old folder: its marks come before its log.
	fresh, err := datadir.Fresh(s.String("data_dir"))
	if fresh || err != nil {
		return nil //nolint:nilerr // a conductor does not start on a folder that it cannot read, and says why
	}
	return requireMarks(c, s)
}

// Enter marks a member's new data folder.
func Enter(s *config.Config) error {
	if err := MarkFolder(s); err != nil {
		return fmt.Errorf("the data folder: %w", err)
	}
	return nil
}

// requireMarks returns the refusal, unless the data folder has all marks that the settings need, or these confirm themselves.
func requireMarks(c *cobra.Command, s *config.Config) error {
	marks := folderOf(s).Marks()
	if s.Bool("accept_config_files") {
		marks |= datadir.AllFiles
	}
	if marks.Has(neededMarks(c, s)) {
		return nil
	}

	refusal := "the data folder " + s.String("data_dir") + " has not confirmed the settings that releases before 0.7.0 ignored or misread. " +
		"These may erase more disks or change the sign-in: review them as \"After an upgrade\" in docs/reference/config.md says, " +
		"then start once with --accept-ironic-options or FERRITE_ACCEPT_IRONIC_OPTIONS=true"
	setsAccept := func(o config.Origin) bool { return slices.Contains(o.Keys, acceptKey) }
	switch {
	case !s.Bool(acceptKey):
		return cmdutil.Usagef("%s", refusal)
	case marks.Has(datadir.AllOptions) && slices.ContainsFunc(s.Origins(), setsAccept):
		return cmdutil.Usagef("%s. The line in your file does not count, because it may be left from an earlier upgrade", refusal)
	default:
		return nil
	}
}

func neededMarks(c *cobra.Command, s *config.Config) datadir.Marks {
	switch {
	case s.FromIronic():
		return datadir.AllMarks
	case len(Named(c)) > 1:
		return datadir.AllFiles
	default:
		return 0
	}
}

// MarkFolder notes in the data folder that all settings apply.
func MarkFolder(s *config.Config) error { return folderOf(s).Mark(datadir.AllMarks) }

// MarkNewFolder marks a lone conductor's new data folder before it is opened. Otherwise an interrupted first start would leave what
// looks like the folder of an earlier release.
func MarkNewFolder(c *cobra.Command, s *config.Config) error {
	if s.String("gossip_listen") != "" || neededMarks(c, s) == 0 {
		return nil
	}

	fresh, err := datadir.Fresh(s.String("data_dir"))
	if err != nil || !fresh {
		return err
	}
	return MarkFolder(s)
}
