import { type Check, savePicture, visit } from '../check.ts';

export const units: Check = {
  name: 'forms take durations and sizes with units, and say what they have understood',
  async run(stage) {
    await visit(stage, '/topics?create=true', async (view) => {
      const { page } = view;
      const dialog = page.getByRole('dialog');
      await dialog.getByLabel('Name', { exact: true }).fill('with-units');
      await dialog.getByLabel('Retention').fill('7');
      await dialog.getByText('Add a unit').waitFor();
      await dialog.getByLabel('Retention').fill('12 h');
      await dialog.getByText('More settings').click();
      await dialog.getByLabel('One setting per line').fill('segment.bytes=64 MiB');
      await dialog.getByText('retention.ms=43200000 --config segment.bytes=67108864').waitFor();
      await dialog.getByRole('button', { name: 'Create topic' }).click();
      await page.getByRole('heading', { name: 'with-units', level: 1 }).waitFor();

      await view.show('/topics/with-units?tab=settings');
      await page.getByRole('button', { name: 'Change retention.ms', exact: true }).click();
      await dialog.getByLabel('Value', { exact: true }).fill('3 MB');
      await dialog.getByText('Enter a duration').waitFor();
      await dialog.getByLabel('Value', { exact: true }).fill('5d');
      await dialog.getByText('= 432,000,000 ms (5 d)').waitFor();
      await dialog.getByText('becomes 432000000').waitFor();
      if (stage.pictures !== undefined) await savePicture(view, stage.pictures, '/units', 1_280);
      await dialog.getByRole('button', { name: 'Change', exact: true }).click();
      await dialog.waitFor({ state: 'hidden' });
      await page.getByText('432000000', { exact: true }).waitFor();
    });
  },
};
