// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ramdisklogs

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"ferrite/deploy/ramdisklogs/logbundle"
	"ferrite/node"
)

const (
	// A node keeps its newest bundles within both limits, so that one node that keeps failing does not displace the others.
	nodeBundles = 10
	nodeBytes   = 4 * logbundle.MaxPacked
	// block is the unit in which a file is counted. It also bounds the number of files.
	block = 8 << 10

	idTime   = "20060102T150405.000Z"
	suffix   = ".tar.gz"
	tempName = "incomplete"
)

// fileName matches the name of a bundle, and captures the node's UUID and the bundle's ID.
var fileName = regexp.MustCompile(`^([0-9a-f-]{36})_-?\d+_(\d{8}T\d{6}\.\d{3}Z-[0-9a-f]{8})\.tar\.gz$`)

// prefix begins the names of a node's files. It has the time of creation, because a deleted node may have had the same UUID.
func prefix(n *node.Node) string { return fmt.Sprintf("%s_%d_", n.UUID, n.CreatedAt.UnixMilli()) }

// folder holds the bundles. Only one goroutine calls add and sweep.
type folder struct {
	dir  string
	room int64

	mu     sync.Mutex // never held during IO; that goroutine reads without it
	byNode map[string][]entry
	all    []entry // the oldest first, as in byNode
	used   int64
}

type entry struct {
	name, uuid, id string
	size           int64
}

func blocks(size int64) int64 { return (size/block + 1) * block }

func (f *folder) of(uuid string) []entry {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.byNode[uuid])
}

func (f *folder) has(n *node.Node, key string) bool {
	return slices.ContainsFunc(f.of(n.UUID), func(e entry) bool { return strings.HasSuffix(e.id, key) && strings.HasPrefix(e.name, prefix(n)) })
}

// note needs f.mu.
func (f *folder) note(e entry) {
	f.all, f.byNode[e.uuid], f.used = append(f.all, e), append(f.byNode[e.uuid], e), f.used+blocks(e.size)
}

// load reads the folder once.
func (f *folder) load() error {
	if f.byNode != nil {
		return nil
	}
	files, err := os.ReadDir(f.dir)
	if err = cmp.Or(unlessMissing(err), unlessMissing(os.Remove(filepath.Join(f.dir, tempName)))); err != nil {
		return err
	}
	var found []entry
	for _, file := range files {
		m := fileName.FindStringSubmatch(file.Name())
		if info, err := file.Info(); m != nil && err == nil {
			found = append(found, entry{m[0], m[1], m[2], info.Size()})
		}
	}
	slices.SortFunc(found, func(a, b entry) int { return cmp.Compare(a.id, b.id) })
	f.mu.Lock()
	defer f.mu.Unlock()
	f.byNode = map[string][]entry{}
	for _, e := range found {
		f.note(e)
	}
	return nil
}

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// remove deletes the bundles that gone selects. It is asked about the oldest first.
func (f *folder) remove(gone func(entry) bool) (err error) {
	f.all = slices.DeleteFunc(f.all, func(e entry) bool {
		if !gone(e) {
			return false
		}
		if failed := unlessMissing(os.Remove(filepath.Join(f.dir, e.name))); failed != nil {
			err = failed
			return false
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		f.used -= blocks(e.size)
		if f.byNode[e.uuid] = slices.DeleteFunc(f.byNode[e.uuid], func(x entry) bool { return x == e }); len(f.byNode[e.uuid]) == 0 {
			delete(f.byNode, e.uuid)
		}
		return true
	})
	return err
}

// sweep removes the bundles of deleted nodes, and those above a limit that was lowered.
func (f *folder) sweep(find func(uuid string) (*node.Node, bool)) error {
	if err := f.load(); err != nil {
		return err
	}
	return f.remove(func(e entry) bool {
		n, ok := find(e.uuid)
		return !ok || !strings.HasPrefix(e.name, prefix(n)) || f.used > f.room
	})
}

// makeRoom removes the oldest bundles of a node, and then of all nodes, until one more fits.
func (f *folder) makeRoom(uuid string, size int64) error {
	err := f.remove(func(e entry) bool {
		if e.uuid != uuid {
			return false
		}
		total := size
		for _, own := range f.byNode[uuid] {
			total += own.size
		}
		return len(f.byNode[uuid]) >= nodeBundles || total > nodeBytes
	})
	return cmp.Or(err, f.remove(func(entry) bool { return f.used+blocks(size) > f.room }))
}

// add writes a bundle. It appears whole or not at all.
func (f *folder) add(n *node.Node, id string, archive []byte) error {
	e := entry{prefix(n) + id + suffix, n.UUID, id, int64(len(archive))}
	if !fileName.MatchString(e.name) {
		return fmt.Errorf("%q is not the name of a bundle", e.name)
	}
	if err := cmp.Or(os.MkdirAll(f.dir, 0o700), f.load()); err != nil {
		return err
	}
	if err := f.makeRoom(n.UUID, e.size); err != nil {
		return err
	}
	temp := filepath.Join(f.dir, tempName)
	file, err := os.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(archive)
	if err = cmp.Or(err, file.Sync(), file.Close()); err == nil {
		err = os.Rename(temp, filepath.Join(f.dir, e.name))
	}
	if err != nil {
		_ = os.Remove(temp) // the next write replaces it
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.note(e)
	return nil
}

// errNotLoaded keeps a folder that has not been read from looking empty.
var errNotLoaded = errors.New("it has not read its folder of ramdisk logs")

// named returns the bundles whose names begin with a node's prefix.
func (f *folder) named(prefix string) ([]entry, error) {
	f.mu.Lock()
	loaded := f.byNode != nil
	f.mu.Unlock()
	if !loaded {
		return nil, errNotLoaded
	}
	uuid, _, _ := strings.Cut(prefix, "_")
	return slices.DeleteFunc(f.of(uuid), func(e entry) bool { return !strings.HasPrefix(e.name, prefix) }), nil
}

// about describes a bundle. A file that cannot be read is listed with that as its problem.
func (f *folder) about(e entry) (about logbundle.About, exists bool) {
	file, err := os.Open(filepath.Join(f.dir, e.name))
	if errors.Is(err, fs.ErrNotExist) {
		return about, false
	}
	if err == nil {
		defer file.Close()
		about, err = logbundle.ReadAbout(file)
	}
	if about.ID, about.Size = e.id, e.size; err != nil {
		about.Problem = "the stored archive cannot be read"
	}
	return about, true
}
