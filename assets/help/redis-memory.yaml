chapter: redis
order: 6
screens: [cache, redis?tab=keys]
title:
  en: Find out what fills Redis
  ar: معرفة ما يملأ ذاكرة Redis
when:
  en: Memory grows, keys are evicted, or the hit rate falls.
  ar: تكبر الذاكرة، أو تُطرد مفاتيح، أو ينخفض hit rate.
steps:
  - en: Open **Redis**, then **Keys**, and scan. Marsad adds the keys up by family, with their memory and expiry.
    ar: افتح **Redis** ثم **المفاتيح** وابدأ الفحص. يجمع مرصد المفاتيح في عائلات، مع ذاكرتها ووقت انتهائها.
    go: '#/redis?tab=keys'
  - en: Open **Cache**, then **Advice**. It says what an expiry would do to each family.
    ar: افتح **الـ cache** ثم **نصائح**. تجد فيها أثر وقت الانتهاء في كل عائلة.
    go: '#/cache?tab=advice'
  - en: Press **Set expiry…** beside a family, and read the preview before you start.
    ar: اضغط **ضبط الانتهاء…** بجانب العائلة، واقرأ المعاينة قبل أن تبدأ.
commands:
  - run: marsad keys
    en: Lists the families and the largest keys.
    ar: يسرد العائلات وأكبر المفاتيح.
  - run: marsad run redis.expire-keys pattern='cart:*' after='6 h'
    en: Gives an expiry to those that have none.
    ar: يعطي وقت انتهاء للمفاتيح التي ليس لها وقت.
trouble:
  - en: Many keys that go at once send all their readers to the database. **Invalidate keys little by little** spreads that out.
    ar: إذا زالت مفاتيح كثيرة معًا ذهب كل قرّائها إلى قاعدة البيانات. يوزّع **إبطال مفاتيح بالتدريج** ذلك على مدة.
more: [docs/redis.md#advice-for-a-cache, docs/redis.md#changing-many-keys]
