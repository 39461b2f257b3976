// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"ferrite/cluster/conductor/drivers"
	"ferrite/node"
)

const (
	module = "ferrite"
	header = "// Copyright 2026 The Ferrite Authors\n// SPDX-License-Identifier: Apache-2.0\n\n"
)

// source is one parsed Go file.
type source struct {
	name string // path from the root
	test bool
	set  *token.FileSet
	ast  *ast.File
}

// check tests a tree of Go files against the package map and returns the violations, one line each, sorted. Build tags are ignored: a file
// for another system must keep the rules too.
func check(tree fs.FS) ([]string, error) {
	packages, wrong, err := parse(tree)
	if err != nil {
		return nil, err
	}
	for pkg, files := range packages {
		wrong = append(wrong, checkPackage(pkg, files)...)
		for _, f := range files {
			if !f.test {
				wrong = append(wrong, checkImports(pkg, f)...)
				wrong = append(wrong, checkPurity(pkg, f)...)
				wrong = append(wrong, checkNames(pkg, f)...)
				wrong = append(wrong, checkVerbs(pkg, f)...)
			}
		}
	}
	wrong = append(wrong, checkEntries(packages)...)
	slices.Sort(wrong)
	return wrong, nil
}

// parse reads all Go files outside testdata and hidden folders, by folder. Files without the header are reported here,
// where their text is at hand.
func parse(tree fs.FS) (packages map[string][]source, wrong []string, err error) {
	packages = map[string][]source{}
	err = fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		base := d.Name()
		if d.IsDir() {
			if name != "." && (base == "testdata" || strings.HasPrefix(base, ".") || strings.HasPrefix(base, "_")) {
				return fs.SkipDir
			}
			return nil
		}
		if path.Ext(name) != ".go" {
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		if !strings.HasPrefix(string(text), header) {
			wrong = append(wrong, name+": wanted the two lines of copyright and license first, then an empty line")
		}
		set := token.NewFileSet()
		file, err := parser.ParseFile(set, name, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		folder := strings.TrimPrefix(path.Dir(name), ".")
		packages[folder] = append(packages[folder], source{name, strings.HasSuffix(name, "_test.go"), set, file})
		return nil
	})
	return packages, wrong, err
}

// checkPackage requires a place in the order and a package comment.
func checkPackage(pkg string, files []source) []string {
	var wrong []string
	if slices.Contains(rank(pkg), -1) {
		wrong = append(wrong, fmt.Sprintf("%s: lies in none of the folders of archmap_test.go: put it below its subject", pkg))
	}
	for _, f := range files {
		lead := "Package " + f.ast.Name.Name + " "
		if f.ast.Name.Name == "main" {
			lead = "Command " + path.Base(pkg) + " "
		}
		if !f.test && strings.HasPrefix(f.ast.Doc.Text(), lead) {
			return wrong
		}
	}
	return append(wrong, fmt.Sprintf("%s: has no package comment: wanted a doc.go that begins with \"Package ...\"", pkg))
}

// checkImports checks one file's imports against the order, the bans and the fences.
func checkImports(pkg string, f source) []string {
	var wrong []string
	say := func(s *ast.ImportSpec, format string, args ...any) {
		wrong = append(wrong, fmt.Sprintf("%s: %s", f.set.Position(s.Pos()), fmt.Sprintf(format, args...)))
	}
	for _, s := range f.ast.Imports {
		imported, _ := strconv.Unquote(s.Path.Value)
		for _, fence := range fences {
			if within(imported, fence.module) && match(fence.only, pkg) == "" {
				say(s, "%s is for %s alone: %s", fence.module, strings.Join(fence.only, ", "), fence.why)
			}
		}
		ours, ok := strings.CutPrefix(imported, module+"/")
		if !ok {
			continue
		}
		if slices.Compare(rank(ours), rank(pkg)) > 0 {
			say(s, "%s may not import %s: imports point down", pkg, ours)
			continue
		}
		for _, b := range bans {
			from, to := match(b.from, pkg), match(b.to, ours)
			if from != "" && to != "" && from != to {
				say(s, "%s may not import %s: %s", pkg, ours, b.why)
			}
		}
	}
	return wrong
}

// checkEntries finds the folders that hold too many others.
func checkEntries(packages map[string][]source) []string {
	entries := map[string]map[string]bool{}
	for pkg := range packages {
		for folder := path.Clean(pkg); folder != "."; folder = path.Dir(folder) {
			parent := path.Dir(folder)
			if entries[parent] == nil {
				entries[parent] = map[string]bool{}
			}
			entries[parent][folder] = true
		}
	}
	var wrong []string
	for folder, held := range entries {
		if len(held) > mostEntries {
			wrong = append(wrong, fmt.Sprintf("%s: holds %d folders, wanted at most %d: group them by subject", folder, len(held), mostEntries))
		}
	}
	return wrong
}

// checkPurity keeps IO, clocks and randomness out of the rules.
func checkPurity(pkg string, f source) []string {
	if !slices.Contains(purity.packages, pkg) {
		return nil
	}
	var wrong []string
	say := func(pos token.Pos, what string) {
		wrong = append(wrong, fmt.Sprintf("%s: %s: %s", f.set.Position(pos), what, purity.why))
	}
	clock := "" // the name that the file gives to package time
	for _, s := range f.ast.Imports {
		imported, _ := strconv.Unquote(s.Path.Value)
		if !within(imported, module) && !slices.Contains(purity.stdlib, imported) {
			say(s.Pos(), fmt.Sprintf("%s may not import %s", pkg, imported))
		}
		if imported == "time" {
			clock = "time"
			if s.Name != nil {
				clock = s.Name.Name
			}
		}
		if s.Name != nil && s.Name.Name == "." {
			say(s.Pos(), "a dot import hides where names come from")
		}
	}
	ast.Inspect(f.ast, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			x, ok := n.X.(*ast.Ident)
			if ok && clock != "" && x.Name == clock && slices.Contains(purity.time, n.Sel.Name) {
				say(n.Pos(), "time."+n.Sel.Name)
			}
		case *ast.GoStmt:
			say(n.Pos(), "go statement")
		}
		return true
	})
	return wrong
}

// driverNames are the names of all hardware types and interfaces. "http" is one, but also an ordinary word.
var driverNames = func() map[string]bool {
	names := map[string]bool{}
	for _, h := range drivers.Builtin().Catalog().Types {
		names[h.Name] = true
		for _, in := range h.Interfaces {
			for _, name := range in {
				names[name] = name != "http"
			}
		}
	}
	return names
}()

// checkNames finds comparisons, lookups and searches that use a driver's name.
func checkNames(pkg string, f source) []string {
	if match(nameless.packages, pkg) == "" || f.name == nameless.list {
		return nil
	}
	var wrong []string
	eachCompared(f, func(at token.Position, name string) {
		if driverNames[name] || name == "no-" {
			wrong = append(wrong, fmt.Sprintf("%s: compares with the name %q: %s", at, name, nameless.why))
		}
	})
	return wrong
}

// checkVerbs finds provision verbs in the comparisons of actors and httpapi. Those that also name an interface cannot be recognized.
func checkVerbs(pkg string, f source) []string {
	if match(verbless, pkg) == "" || slices.Contains(withVerbs, pkg) {
		return nil
	}
	var wrong []string
	eachCompared(f, func(at token.Position, text string) {
		if slices.Contains(node.Verbs(), text) && !slices.Contains(node.InterfaceKinds, text) {
			wrong = append(wrong, fmt.Sprintf("%s: compares with the verb %q: only the request's plan says what a verb does (ADR 55)", at, text))
		}
	})
	return wrong
}

// eachCompared calls found for each literal text in a comparison, lookup or search.
func eachCompared(f source, found func(at token.Position, text string)) {
	look := func(all ...ast.Expr) {
		for _, x := range all {
			if lit, ok := x.(*ast.BasicLit); ok && lit.Kind == token.STRING {
				text, _ := strconv.Unquote(lit.Value)
				found(f.set.Position(lit.Pos()), text)
			}
		}
	}
	ast.Inspect(f.ast, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BinaryExpr:
			look(n.X, n.Y)
		case *ast.CaseClause:
			look(n.List...)
		case *ast.KeyValueExpr:
			look(n.Key)
		case *ast.IndexExpr:
			look(n.Index)
		case *ast.CallExpr:
			if s, ok := n.Fun.(*ast.SelectorExpr); ok {
				if x, ok := s.X.(*ast.Ident); ok && (x.Name == "slices" || x.Name == "strings") {
					look(n.Args...)
				}
			}
		}
		return true
	})
}

// within reports whether an import path is a module's or lies below it.
func within(imported, module string) bool {
	return imported == module || strings.HasPrefix(imported, module+"/")
}

// match returns the first pattern that covers a package, or "".
func match(patterns []string, pkg string) string {
	for _, pattern := range patterns {
		folder, withSubfolders := strings.CutSuffix(pattern, "/...")
		if pkg == pattern || withSubfolders && within(pkg, folder) {
			return pattern
		}
	}
	return ""
}

// rank returns a package's position in the order: that of its folder, and below internal also that of its library. -1 means none.
func rank(pkg string) []int {
	top, rest, _ := strings.Cut(pkg, "/")
	position := []int{slices.Index(folders, top)}
	if top == "internal" {
		library, _, _ := strings.Cut(rest, "/")
		position = append(position, slices.Index(libraries, library))
	}
	return position
}
