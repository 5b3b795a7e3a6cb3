chapter: backups
order: 8
screens: [backups]
title:
  en: Encrypt backups
  ar: تشفير النسخ الاحتياطية
when:
  en: Backups leave your machines, or others can read their store.
  ar: تخرج النسخ من أجهزتك، أو يستطيع آخرون قراءة مخزنها.
steps:
  - en: Edit the connection. Under **Encryption of backups**, choose a passphrase or a key.
    ar: عدّل ملف الاتصال. تحت **تشفير النسخ الاحتياطية** اختر عبارة مرور أو مفتاحًا.
  - en: For a key, press **New key…** Write its **Recovery text** down, and keep it away from this machine.
    ar: لإنشاء مفتاح اضغط **مفتاح جديد…** اكتب **نص الاسترداد** واحفظه بعيدًا عن هذا الجهاز.
  - en: Press **Check your recovery text…** and save the connection. From now on, new backups are encrypted.
    ar: اضغط **التحقق مما كتبته…** ثم احفظ ملف الاتصال. تُشفَّر النسخ الجديدة من الآن.
commands:
  - run: marsad backup-key list
    en: Lists the keys.
    ar: يسرد المفاتيح.
  - run: marsad run backup.rotate-key
    en: Switches older encrypted backups to the connection's current key.
    ar: يعطي النسخ المشفّرة الأقدم المفتاح الذي يستخدمه ملف الاتصال الآن.
trouble:
  - en: You have lost this machine. On another one, enter the **Recovery text** where Marsad says that the key is missing, and press **Use this key**. Without that text, nobody can restore.
    ar: فُقد هذا الجهاز. على جهاز آخر أدخل **نص الاسترداد** حيث يقول مرصد إن المفتاح غير موجود، واضغط **استخدام هذا المفتاح**. من دون هذا النص لا يستطيع أحد الاستعادة.
  - en: To encrypt new backups with a key that you have already, press **Import a key…** in the connection. Without a keystore, as on a server, Marsad has an imported key only until it exits.
    ar: لتشفير النسخ الجديدة بمفتاح لديك اضغط **استرداد مفتاح…** في ملف الاتصال. إذا لم يوجد مخزن مفاتيح، كما على الخادم، فيحتفظ مرصد بالمفتاح المسترد حتى يتوقف فقط.
next: [prove-backup]
keywords: [encryption, key rotation]
more: [docs/backups.md#encrypting-backups, docs/backup-format.md#encryption]
