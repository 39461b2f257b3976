// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
)

func main() {
	listed, err := list(os.DirFS("."))
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Println(strings.Join(listed, "\n"))
}

// list returns the import paths of the packages that run under the race detector, sorted.
func list(tree fs.FS) (listed []string, err error) {
	packages, err := read(tree)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(packages)) {
		p := packages[name]
		concurrent := p.code.concurrent() || p.tests.concurrent()
		if concurrent && p.code.declaredSequential {
			return nil, fmt.Errorf("%s has a goroutine, a lock, a channel or an atomic value: remove its line %s", name, sequentialLine)
		}
		imports := slices.Concat(p.code.imports, p.tests.imports)
		usesGoroutines := !p.code.declaredSequential && anyStarts(packages, imports, map[string]bool{})
		hasSlowTests := p.tests.skipsWhenShort
		needsRun := concurrent || usesGoroutines || hasSlowTests
		if p.tested && needsRun {
			listed = append(listed, name)
		}
	}
	return listed, nil
}

// anyStarts reports whether one of the imported packages, or one that they import, is ours and starts goroutines.
func anyStarts(packages map[string]*pkg, imports []string, seen map[string]bool) bool {
	return slices.ContainsFunc(imports, func(name string) bool {
		p, ours := packages[name]
		if !ours || seen[name] {
			return false
		}
		seen[name] = true
		return p.code.starts || anyStarts(packages, p.code.imports, seen)
	})
}
