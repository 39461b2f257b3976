// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/config"
	"ferrite/persistence/datadir"
)

// A setting that an earlier release ignored applies only where the data folder has its mark (ADR 77). A new site has
// all marks, a new member takes those of its cluster, and a restored folder has those of its backup.

// ErrClusterWaits says that a new member must start again, with the settings of LoadAsMember.
var ErrClusterWaits = errors.New("the other conductors have not confirmed all settings, so these wait here too")

func folderOf(s *config.Config) datadir.Folder { return datadir.Folder(s.String("data_dir")) }

func isMember(s *config.Config) bool { return s.String("gossip_listen") != "" }

func isNew(s *config.Config) bool {
	fresh, err := datadir.Fresh(s.String("data_dir"))
	return err == nil && fresh
}

// mayHaveRun reports whether the settings may be those of a running site.
func (l loader) mayHaveRun(s *config.Config) bool { return l.entered || !isNew(s) }

// lacks reports whether what a mark stands for must wait.
func (l loader) lacks(s *config.Config, mark datadir.Marks) bool {
	// In this order, a first start that runs meanwhile cannot look like an old folder: its marks come before its log.
	return l.mayHaveRun(s) && !folderOf(s).Marks().Has(mark)
}

// marksAfter returns the marks of the data folder after a start with these settings.
func marksAfter(s *config.Config) datadir.Marks {
	marks := folderOf(s).Marks()
	nothingOlderWaits := len(s.Held()) == len(s.HeldRecent())

	if !s.HoldsFiles() {
		marks |= datadir.AllFiles
	}
	if nothingOlderWaits || s.Bool("accept_ironic_options") {
		marks |= datadir.AllOptions
	}
	if nothingOlderWaits && !s.IgnoresKeystone() {
		marks |= datadir.KeystoneOnLoopback
	}
	if !s.HoldsFiles() && len(s.HeldRecent()) == 0 {
		marks |= datadir.RecentOptions
	}
	return marks
}

// NoteStarted marks the data folder of a conductor that has started.
func NoteStarted(s *config.Config) error { return folderOf(s).Mark(marksAfter(s)) }

// NoteNewFolder marks a lone conductor's new data folder before it is opened. Otherwise an interrupted first start
// would leave what looks like the folder of an earlier release, and the next one would do without the site's sign-in.
func NoteNewFolder(s *config.Config) error {
	if isMember(s) || !s.FromIronic() || !isNew(s) {
		return nil
	}
	return folderOf(s).Mark(datadir.AllMarks)
}

// Announcement returns what a member gossips of its marks.
func Announcement(s *config.Config) uint8 { return uint8(marksAfter(s)) }

// Enter gives a member's new data folder the marks that all its peers announce. It returns ErrClusterWaits if s applies
// a setting that must then wait. The sign-in does not depend on the peers.
func Enter(c *cobra.Command, s *config.Config, peers []uint8) error {
	marks := datadir.AllMarks
	for _, theirs := range peers {
		marks &= datadir.Marks(theirs)
	}

	if s.HoldsFiles() && marks.Has(datadir.AllFiles) {
		if err := checkAllFiles(c); err != nil {
			return err
		}
	}

	if err := folderOf(s).Mark(marks | datadir.KeystoneOnLoopback); err != nil {
		return fmt.Errorf("the data folder: %w", err)
	}

	if marks == datadir.AllMarks {
		return nil
	}

	asMember, err := LoadAsMember(c)
	if err == nil && len(asMember.Held()) > len(s.Held()) {
		return ErrClusterWaits
	}
	return err
}

// checkAllFiles returns the error that LoadForStart has passed over.
func checkAllFiles(c *cobra.Command) error {
	s, err := Load(c)
	if err != nil {
		return err
	}
	return loader{whole: true}.usable(s)
}

// LoadForStart is Load, but a new member leaves out files with an error, because its cluster may run without them too.
// If that is not so, Enter returns the error.
func LoadForStart(c *cobra.Command) (*config.Config, error) {
	s, err := loader{flags: c.Flags(), whole: true, starting: true}.of(c)
	if err != nil {
		return nil, cmdutil.Usage(err)
	}
	return s, nil
}

// LoadAsMember is Load after Enter: the marks of the data folder count, although it has no log yet.
func LoadAsMember(c *cobra.Command) (*config.Config, error) {
	return loader{flags: c.Flags(), whole: true, entered: true}.of(c)
}
