import { useLayoutEffect, useState, type Dispatch, type StateUpdater } from 'preact/hooks';

/**
 * State that survives a reload of the tab. The key includes the token, so another server's page starts fresh.
 * `isKept` is false while the browser refuses to store the value.
 */
export function useStored<T>(
  name: string,
  initial: T,
): [value: T, setValue: Dispatch<StateUpdater<T>>, isKept: boolean] {
  const [key] = useState(name + location.hash);
  const [value, setValue] = useState<T>(() => {
    try {
      return (JSON.parse(sessionStorage.getItem(key) ?? 'null') as T | null) ?? initial;
    } catch {
      // The browser blocks storage.
      return initial;
    }
  });
  const [isKept, setKept] = useState(true);
  useLayoutEffect(() => {
    try {
      sessionStorage.setItem(key, JSON.stringify(value));
      setKept(true);
    } catch {
      setKept(false);
    }
  }, [key, value]);
  return [value, setValue, isKept];
}
