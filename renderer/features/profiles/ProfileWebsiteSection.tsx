// The part of the profile editor for the site, and the caches before it.

import { CheckboxField, FORM_FIELD_CLASSES, FormSection, TextField } from '../../components/Field.tsx';
import { useFormFieldProps } from '../../components/use-fields.ts';
import { useWords } from '../../words/words.ts';
import type { ProfileSectionProps } from './profile-form.ts';
import { EXAMPLE_SITE_URLS, type SiteDraft } from './site-form.ts';
import en from './en.json';

export function ProfileWebsiteSection({
  draft,
  change: changeProfile,
  problems,
  secrets,
  changeSecret,
}: ProfileSectionProps) {
  const t = useWords(en);
  const { site, apps, localCommands } = draft;
  const change = (part: Partial<SiteDraft>): void => changeProfile({ site: { ...site, ...part } });
  const { text } = useFormFieldProps(en, 'editor.site', { draft: site, change, problems: problems.site ?? {} });
  const isAskedAbove = apps.isOn && apps.upstreamFile.trim() !== '';
  return (
    <FormSection title={t('editor.site.title')}>
      <TextField {...text('addresses')} placeholder={EXAMPLE_SITE_URLS} rows={3} code />
      {Object.values(site).some((typed) => typed.trim() !== '') && (
        <div className={FORM_FIELD_CLASSES.grid}>
          <TextField {...text('nginxCache')} placeholder="/var/cache/nginx/site" code />
          <TextField {...text('accessLog')} placeholder="/var/log/nginx/cache.log" code />
          <TextField {...text('cloudflareZone')} code />
          {site.cloudflareZone.trim() !== '' && (
            <TextField
              label={t('editor.site.token')}
              help={t('editor.site.tokenHelp')}
              type="password"
              value={secrets.cloudflareToken ?? ''}
              onChange={(value) => changeSecret('cloudflareToken', value)}
            />
          )}
        </div>
      )}
      {site.nginxCache.trim() !== '' && !isAskedAbove && (
        <CheckboxField
          label={t('editor.apps.allow')}
          isSelected={localCommands === true}
          onChange={(isAllowed) => changeProfile({ localCommands: isAllowed || undefined })}
        />
      )}
    </FormSection>
  );
}
