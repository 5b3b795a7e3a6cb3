chapter: backups
order: 6
screens: [backups]
title:
  en: Revert a mistake
  ar: التراجع عن خطأ
when:
  en: An update ran without its filter, or somebody deleted the wrong data, and customers have kept writing since. A revert takes back only the mistake.
  ar: نُفّذ تعديل بلا فلتر، أو حذف أحدهم بيانات بالخطأ، وواصل الزبائن الكتابة بعد ذلك. يلغي التراجع الخطأ وحده.
steps:
  - en: Open **Backups**, and find the event on the **Timeline**. If it has no mark, open **Find a deleted or changed document or key** to find its time.
    ar: افتح **النسخ الاحتياطية** وابحث عن الحدث في **الخط الزمني**. وإن لم تكن له علامة فافتح **البحث عن مستند أو مفتاح حُذف أو تغيّر** لتعرف وقته.
    go: '#/backups'
  - en: Press **Revert…**. Open **Which writes are taken back**, and tick any other writes that belong to the mistake. Drag across a chart to change the window. Then start the run. Clients can keep writing.
    ar: اضغط **تراجع…**. اقرأ الكتابات التي يشملها التراجع، وحدّد أي كتابات أخرى تتبع الخطأ. اسحب فوق أي رسم لتغيير الفترة. ثم ابدأ التنفيذ. يمكن للعملاء مواصلة الكتابة.
  - en: Check **What is back**. The values that were written again after the mistake are listed there, and were left as they are.
    ar: راجع **ما عاد** في شاشة التنفيذ. تُعرض فيه القيم التي كُتبت مرة أخرى بعد الخطأ فتُركت كما هي.
  - en: Redis may still hold the wrong values. Tick the key families that are caches, and press **Expire the ticked caches…**
    ar: قد يحتفظ Redis بالقيم الخاطئة. حدّد عائلات المفاتيح التي هي cache، واضغط **إنهاء صلاحية المحدد…**
commands:
  - run: marsad backups deleted --pattern 'cart:42*'
    en: Finds deleted keys with their last values. With `--collection` and `--filter`, it finds documents.
    ar: يجد المفاتيح المحذوفة مع قيمها الأخيرة. ويجد المستندات مع `--collection` و`--filter`.
  - run: marsad backups history --key cart:42
    en: Lists the changes of one key, each with the command that reverts it.
    ar: يسرد تغييرات مفتاح واحد، مع أمر التراجع عن كل منها.
  - run: marsad plan backup.revert from='2026-11-20 11:02' to='2026-11-20 11:03' collections=shop.products fields=price
    en: Shows what reverting the price changes of that minute would do.
    ar: يعرض نتيجة التراجع عن تغييرات الأسعار في تلك الدقيقة.
  - run: marsad cache-advice --mark 'product:*'
    en: Remembers a key family as a cache, as a tick in the result does.
    ar: يحفظ عائلة مفاتيح على أنها cache، كما يفعل تحديدها في النتيجة.
trouble:
  - en: Values that clients computed from the bad ones, such as the total of an order, are not repaired.
    ar: لا تُصلَح القيم التي حسبها العملاء من القيم الخاطئة، كإجمالي الطلب.
  - en: If you reverted too much, press **Undo this revert…** on the screen of the run.
    ar: إن تراجعت عن أكثر مما تريد فاضغط **إلغاء هذا التراجع…** في شاشة التنفيذ.
next: [restore-to-a-moment, continuous-backup]
more: [docs/revert.md]
keywords: [flashback, updateMany, deleteMany, bad update, document history, key history, three-way merge]
