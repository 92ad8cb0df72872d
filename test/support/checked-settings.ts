import { shippedSettings } from '../../src/config/extends/base-config.js';
import { describeMistake, settingMistakes } from '../../src/config/settings/setting-mistakes.js';

const schema = shippedSettings();

/** For tests that call a shipped module directly. Throws for settings that would not get past loading. */
export function checkedSettings<Settings>(extraContext: Settings): Settings {
  const error = settingMistakes(extraContext, schema).find(({ isError }) => isError);
  if (error) throw new Error(describeMistake(error));
  return extraContext;
}
