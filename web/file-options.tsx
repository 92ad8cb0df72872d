import type { VNode } from 'preact';

/** The options of a list of files: those without a folder first, then a group for each folder. */
export function fileOptions(paths: readonly string[]): VNode[] {
  const folderOf = (path: string): string => path.slice(0, path.lastIndexOf('/') + 1);
  const optionsIn = (folder: string): VNode[] =>
    paths
      .filter((path) => folderOf(path) === folder)
      .map((path) => (
        <option key={path} value={path}>
          {path}
        </option>
      ));
  const folders = [...new Set(paths.map(folderOf))].filter((folder) => folder !== '').sort();
  const groups = folders.map((folder) => (
    <optgroup key={folder} label={folder}>
      {optionsIn(folder)}
    </optgroup>
  ));
  return [...optionsIn(''), ...groups];
}
