// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"cmp"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// invariants is the page that numbers the invariants.
const invariants = "docs/development/INVARIANTS.md"

// packagesPage is the page that lists the packages.
const packagesPage = "docs/development/PACKAGES.md"

// TestDocuments: links lead somewhere, and what code cites is written down.
func TestDocuments(t *testing.T) {
	tree := checkout
	links, err := deadLinks(tree)
	if err != nil {
		t.Fatal(err)
	}
	cited, err := unknownRules(tree)
	if err != nil {
		t.Fatal(err)
	}
	pages, err := unknownSpecs(tree)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range slices.Concat(links, cited, pages) {
		t.Error(w)
	}
}

// namedAnchor matches an anchor that stays when its heading is reworded.
var namedAnchor = regexp.MustCompile(`<a id="([\w-]+)">`)

// TestCitedDecisionsExist: each decision that code cites by its number has one entry.
func TestCitedDecisionsExist(t *testing.T) {
	const decisions = "docs/development/DECISIONS.md"
	page, err := fs.ReadFile(checkout, decisions)
	if err != nil {
		t.Fatal(err)
	}

	citation := regexp.MustCompile(`ADR ([0-9]+)`)
	err = eachFile(checkout, ".go", func(name, text string) {
		for _, m := range citation.FindAllStringSubmatch(text, -1) {
			entries := strings.Count(string(page), `<a id="adr-`+m[1]+`">`)
			if entries != 1 {
				t.Errorf("%s cites %s, which has %d entries in %s", name, m[0], entries, decisions)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestLinksToSections: the heading that a link names exists.
func TestLinksToSections(t *testing.T) {
	pages, anchors := map[string]string{}, map[string]bool{}
	heading, punctuation := regexp.MustCompile(`(?m)^#+ (.*)`), regexp.MustCompile(`[^\w -]`)
	err := eachFile(checkout, ".md", func(name, text string) {
		pages[name] = block.ReplaceAllString(text, "")
		for _, m := range heading.FindAllStringSubmatch(strings.ToLower(text), -1) {
			anchors[name+"#"+strings.ReplaceAll(punctuation.ReplaceAllString(m[1], ""), " ", "-")] = true
		}
		for _, m := range namedAnchor.FindAllStringSubmatch(text, -1) {
			anchors[name+"#"+m[1]] = true
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range pages {
		for _, m := range link.FindAllStringSubmatch(text, -1) {
			file, anchor, found := strings.Cut(m[1], "#")
			target := path.Join(path.Dir(name), cmp.Or(file, path.Base(name)))
			if found && pages[target] != "" && !anchors[target+"#"+anchor] {
				t.Errorf("%s links to %s, which has no such heading", name, m[1])
			}
		}
	}
}

// TestPackagesPageShowsTheOrder: the tree in PACKAGES.md has the top-level folders, highest first, and names each library.
func TestPackagesPageShowsTheOrder(t *testing.T) {
	page, err := fs.ReadFile(checkout, packagesPage)
	if err != nil {
		t.Fatal(err)
	}
	var shown []string
	for _, m := range regexp.MustCompile(`(?m)^([a-z]+)/`).FindAllStringSubmatch(string(page), -1) {
		shown = append(shown, m[1])
	}
	slices.Reverse(shown)
	if !slices.Equal(shown, folders) {
		t.Errorf("%s shows, from the bottom, %q; wanted %q", packagesPage, shown, folders)
	}
	for _, library := range libraries {
		if !strings.Contains(string(page), "\n  "+library+"/") {
			t.Errorf("%s does not show internal/%s", packagesPage, library)
		}
	}
}

func TestPlantedDocuments(t *testing.T) {
	tree := fstest.MapFS{
		invariants: {Data: []byte("[a](../../a.go#L3) [adr](adr/) [web](https://x.example/y) [anchor](#here) [gone](gone.md)\n" +
			"`[code](nowhere)`\n```\n[block](nowhere)\n```\n### S1. One\n### N2. Two\n")},
		"docs/development/adr/1.md": {Data: []byte("[up](../INVARIANTS.md), [out](../../../etc)")},
		"testdata/note.md":          {Data: []byte("[gone](gone.md)")},
		"a.go":                      {Data: []byte("// a is S1, (N2) and S3.\npackage a // but IPV6, S100 and XS4 are no rules\nvar R3 = \"R2\"\n")},
	}
	links, err := deadLinks(tree)
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"docs/development/INVARIANTS.md: links to gone.md, which is not there", "docs/development/adr/1.md: links to ../../../etc, which is not there"}; !slices.Equal(links, want) {
		t.Errorf("got  %q\nwant %q", links, want)
	}
	cited, err := unknownRules(tree)
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"a.go: cites S3, which docs/development/INVARIANTS.md does not have"}; !slices.Equal(cited, want) {
		t.Errorf("got  %q\nwant %q", cited, want)
	}
}

// TestPlantedSpecs: a citation names a page and a section that are there.
func TestPlantedSpecs(t *testing.T) {
	file := func(text string) *fstest.MapFile { // this file cites nothing itself
		return &fstest.MapFile{Data: []byte(strings.ReplaceAll(text, "SPEC", "spec"))}
	}
	got, err := unknownSpecs(fstest.MapFS{
		"test/ironic/power.md": {Data: []byte("# Power\n\n## 1. One\n## 2. Two\n")},
		"b.go":                 file("// b (SPEC power.md section 2 row 3), SPEC power.md 9 and SPEC gone.json\npackage b // SPEC power.md sections 1 and 2\n"),
		"c.go": file("// c is told elsewhere (SPEC power.md 1,\n// lost.md 2; power.md 8, a word; away.tsv), not in other.md. It ends (SPEC\n" +
			"//  power.md section 7). See SPEC power.md. So far.md.\npackage c\n"),
	})
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{
		"b.go: cites section 9 of test/ironic/power.md, which is not there", "b.go: cites test/ironic/gone.json, which is not there",
		"c.go: cites test/ironic/lost.md, which is not there", "c.go: cites section 8 of test/ironic/power.md, which is not there",
		"c.go: cites test/ironic/away.tsv, which is not there", "c.go: cites section 7 of test/ironic/power.md, which is not there",
	}; !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

var (
	link  = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	block = regexp.MustCompile("(?s)```.*?```|`[^`\n]*`")
	rule  = regexp.MustCompile(`\b[ABDFGHIJLMNPQRST][1-9][0-9]?\b`)
	wrap  = regexp.MustCompile(`\n\s*//\s*`)                                             // where a comment continues on the next line
	spec  = regexp.MustCompile(`\bspec [a-z-]+\.(?:md|json|tsv)\b(?:[^().\n]|\.[a-z])*`) // up to the end of the sentence or bracket
	cited = regexp.MustCompile(`([a-z-]+\.(?:md|json|tsv))\b(?: (?:sections? )?([0-9]+))?`)
	row   = regexp.MustCompile(`(?m)^### ([A-Z][1-9][0-9]?)\. `)
)

// eachFile gives every file with an extension, outside testdata and hidden folders.
func eachFile(tree fs.FS, ext string, fn func(name, text string)) error {
	return eachMatch(tree, func(name string) bool { return path.Ext(name) == ext }, fn)
}

// eachMatch gives every wanted file, outside testdata and hidden folders.
func eachMatch(tree fs.FS, wanted func(name string) bool, fn func(name, text string)) error {
	return fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (name == "bin" || d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".")):
			return fs.SkipDir
		case d.IsDir() || !wanted(name):
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		fn(name, string(text))
		return err
	})
}

// deadLinks finds relative links of Markdown pages that lead nowhere.
func deadLinks(tree fs.FS) (wrong []string, err error) {
	err = eachFile(tree, ".md", func(name, text string) {
		for _, m := range link.FindAllStringSubmatch(block.ReplaceAllString(text, ""), -1) {
			u, err := url.Parse(m[1])
			if err == nil && (u.Scheme != "" || u.Path == "") {
				continue // elsewhere, or on this page
			}
			if err == nil {
				_, err = fs.Stat(tree, path.Join(path.Dir(name), u.Path))
			}
			if err != nil {
				wrong = append(wrong, name+": links to "+m[1]+", which is not there")
			}
		}
	})
	return wrong, err
}

// unknownRules finds numbers that comments cite and the page of invariants does not have.
func unknownRules(tree fs.FS) (wrong []string, err error) {
	page, err := fs.ReadFile(tree, invariants)
	if err != nil {
		return nil, err
	}
	known := map[string]bool{}
	for _, m := range row.FindAllStringSubmatch(string(page), -1) {
		known[m[1]] = true
	}
	err = eachFile(tree, ".go", func(name, text string) {
		for line := range strings.Lines(text) {
			_, comment, _ := strings.Cut(line, "// ")
			for _, number := range rule.FindAllString(comment, -1) {
				if !known[number] {
					wrong = append(wrong, name+": cites "+number+", which "+invariants+" does not have")
				}
			}
		}
	})
	return wrong, err
}

// specs are the pages that describe how Ironic behaves.
const specs = "test/ironic/"

// unknownSpecs finds pages and sections of specs that comments cite and that are not there.
func unknownSpecs(tree fs.FS) (wrong []string, err error) {
	err = eachFile(tree, ".go", func(name, text string) {
		list := strings.Join(spec.FindAllString(wrap.ReplaceAllString(text, " "), -1), "\n")
		for _, m := range cited.FindAllStringSubmatch(list, -1) {
			page, err := fs.ReadFile(tree, specs+m[1])
			switch {
			case err != nil:
				wrong = append(wrong, name+": cites "+specs+m[1]+", which is not there")
			case m[2] != "" && !strings.Contains("\n"+string(page), "\n## "+m[2]+"."):
				wrong = append(wrong, name+": cites section "+m[2]+" of "+specs+m[1]+", which is not there")
			}
		}
	})
	return wrong, err
}
